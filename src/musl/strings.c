// memcpy and memcmp for the static binary on x86-64, where build.rs has the linker use them.
//
// musl compares byte by byte, and copies with `rep movs`, which is slow to start. Keys, values and
// futures are short, so its versions take a tenth of the CPU time of the checker and the clients.

#include <stddef.h>
#include <stdint.h>

// From this size on, musl's memcpy is used.
constexpr size_t LONG_COPY = 1024;
// With a constant width, this compiles to loads and stores.
#define COPY(at, width) __builtin_memcpy((char *)to + (at), (const char *)from + (at), width)

void *__real_memcpy(void *to, const void *from, size_t size);

// The last piece may overlap the one before it, so that no single bytes remain.
void *__wrap_memcpy(void *to, const void *from, size_t size) {
  if (size >= LONG_COPY) return __real_memcpy(to, from, size);
  if (size > 32) {
    for (size_t at = 0; at < size - 32; at += 32) COPY(at, 32);
    COPY(size - 32, 32);
  } else if (size >= 16) {
    COPY(0, 16);
    COPY(size - 16, 16);
  } else if (size >= 8) {
    COPY(0, 8);
    COPY(size - 8, 8);
  } else if (size >= 4) {
    COPY(0, 4);
    COPY(size - 4, 4);
  } else if (size > 0) {
    COPY(0, 1);
    COPY(size / 2, 1);
    COPY(size - 1, 1);
  }
  return to;
}

static uint64_t word(const unsigned char *bytes) {
  uint64_t value;
  __builtin_memcpy(&value, bytes, sizeof value);
  return value;
}

int __wrap_memcmp(const void *left, const void *right, size_t size) {
  const unsigned char *a = left, *b = right;
  size_t at = 0;
  while (size - at >= 8 && word(a + at) == word(b + at)) at += 8;
  if (size >= 8 && size - at < 8 && word(a + size - 8) == word(b + size - 8)) return 0;
  for (; at < size; at++) {
    if (a[at] != b[at]) return a[at] - b[at];
  }
  return 0;
}
