// Compares strings.c with the C library, for every size and every place of a difference.

#include "strings.c"

#include <assert.h>
#include <string.h>

constexpr size_t SIZE_LAST = LONG_COPY + 8;
constexpr size_t ROOM = SIZE_LAST + 64;

void *__real_memcpy(void *to, const void *from, size_t size) { return memcpy(to, from, size); }

static int sign(int number) { return (number > 0) - (number < 0); }

int main() {
  unsigned char source[ROOM];
  for (size_t at = 0; at < ROOM; at++) source[at] = (unsigned char)(at % 251 + 1);
  for (size_t size = 0; size <= SIZE_LAST; size++) {
    unsigned char ours[ROOM] = {}, theirs[ROOM] = {};
    unsigned char *from = source + size % 5, *copy = ours + 1 + size % 7;
    memcpy(theirs + (copy - ours), from, size);
    assert(__wrap_memcpy(copy, from, size) == copy);
    assert(memcmp(ours, theirs, ROOM) == 0);
    assert(__wrap_memcmp(copy, from, size) == 0);
    for (size_t at = 0; at < size; at++) {
      copy[at] ^= 0x80;
      assert(sign(__wrap_memcmp(copy, from, size)) == sign(memcmp(copy, from, size)));
      copy[at] ^= 0x80;
    }
  }
}
