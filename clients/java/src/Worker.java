import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.common.exception.RawCASConflictException;
import org.tikv.kvproto.Kvrpcpb.KvPair;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/**
 * Carries out operations of jepsen-tikv with client-java.
 *
 * <pre>
 * mvn -f clients/java package
 * jepsen-tikv test --client-command "java -cp 'clients/java/target/jars/*' Worker"
 * </pre>
 *
 * The protocol is in docs/clients.md: a line of JSON for each operation on stdin, one on stdout.
 */
public final class Worker {
  private static final Set<String> READS = Set.of("get", "batch-get", "scan");
  private static final List<String> OPERATIONS =
      List.of(
          "get", "put", "put-ttl", "cas", "delete", "scan", "batch-get", "batch-put",
          "batch-delete", "delete-range");
  // The library has no reverse scan.
  private static final List<String> ARGUMENTS = List.of("key_only");
  private static final Gson JSON = new GsonBuilder().serializeNulls().create();

  static void main() throws Exception {
    // Libraries may print: stdout belongs to the protocol alone.
    var out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
    System.setOut(System.err);
    var in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    RawKVClient client = connect(JSON.fromJson(in.readLine(), JsonObject.class));
    out.println(
        JSON.toJson(Map.of("protocol", 1, "operations", OPERATIONS, "arguments", ARGUMENTS)));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      JsonObject operation = JSON.fromJson(line, JsonObject.class);
      String f = operation.get("f").getAsString();
      JsonObject answer = new JsonObject();
      try {
        JsonElement value = carryOut(client, f, operation.get("key"), operation.get("value"));
        answer.addProperty("type", "ok");
        answer.add("value", value);
      } catch (RuntimeException error) {
        // The library does not say if a write that failed was applied.
        answer.addProperty("type", READS.contains(f) ? "fail" : "info");
        answer.addProperty("error", error.toString());
      }
      out.println(JSON.toJson(answer));
    }
    System.exit(0);
  }

  private static RawKVClient connect(JsonObject session) {
    List<String> pds = new ArrayList<>();
    session.getAsJsonArray("pd").forEach(pd -> pds.add(pd.getAsString()));
    TiConfiguration configuration = TiConfiguration.createRawDefault(String.join(",", pds));
    int timeout = session.get("timeout_ms").getAsInt();
    configuration.setRawKVReadTimeoutInMS(timeout);
    configuration.setRawKVWriteTimeoutInMS(timeout);
    configuration.setRawKVBatchReadTimeoutInMS(timeout);
    configuration.setRawKVBatchWriteTimeoutInMS(timeout);
    configuration.setRawKVScanTimeoutInMS(timeout);
    configuration.setEnableAtomicForCAS(session.get("atomic").getAsBoolean());
    // The library knows the keyspace DEFAULT only.
    if (session.get("api_version").getAsInt() == 2) {
      configuration.setApiVersion(TiConfiguration.ApiVersion.V2);
    }
    if (session.get("tls").isJsonObject()) {
      JsonObject tls = session.getAsJsonObject("tls");
      configuration.setTlsEnable(true);
      configuration.setTrustCertCollectionFile(tls.get("ca").getAsString());
      configuration.setKeyCertChainFile(tls.get("cert").getAsString());
      configuration.setKeyFile(tls.get("key").getAsString());
    }
    return TiSession.create(configuration).createRawClient();
  }

  /** Returns the {@code value} of the answer {@code ok}. */
  private static JsonElement carryOut(
      RawKVClient client, String f, JsonElement key, JsonElement value) {
    return switch (f) {
      case "get" -> text(client.get(bytes(key)));
      case "put" -> {
        if (value.isJsonObject()) {
          JsonObject expiring = value.getAsJsonObject();
          long ttl = Long.parseUnsignedLong(expiring.get("ttl_s").getAsString());
          client.put(bytes(key), bytes(expiring.get("put")), ttl);
        } else {
          client.put(bytes(key), bytes(value));
        }
        yield JsonNull.INSTANCE;
      }
      case "delete" -> {
        client.delete(bytes(key));
        yield JsonNull.INSTANCE;
      }
      case "cas" -> cas(client, bytes(key), value.getAsJsonObject());
      case "batch-get" -> {
        Map<ByteString, ByteString> found = new HashMap<>();
        client.batchGet(list(value)).forEach(it -> found.put(it.getKey(), it.getValue()));
        JsonArray pairs = new JsonArray();
        for (ByteString one : list(value)) {
          pairs.add(pair(one, Optional.ofNullable(found.get(one))));
        }
        yield pairs;
      }
      case "batch-put" -> {
        Map<ByteString, ByteString> written = new HashMap<>();
        for (JsonElement one : value.getAsJsonArray()) {
          written.put(bytes(one.getAsJsonArray().get(0)), bytes(one.getAsJsonArray().get(1)));
        }
        client.batchPut(written);
        yield JsonNull.INSTANCE;
      }
      case "batch-delete" -> {
        client.batchDelete(list(value));
        yield JsonNull.INSTANCE;
      }
      case "scan" -> {
        JsonObject range = value.getAsJsonObject();
        JsonArray scanned = new JsonArray();
        int limit = range.get("limit").getAsInt();
        boolean keyOnly = range.get("key_only").getAsBoolean();
        ByteString start = bytes(range.get("start"));
        for (KvPair it : client.scan(start, bytes(range.get("end")), limit, keyOnly)) {
          JsonArray entry = pair(it.getKey(), Optional.of(it.getValue()));
          scanned.add(keyOnly ? entry.get(0) : entry);
        }
        yield scanned;
      }
      case "delete-range" -> {
        JsonObject deleted = value.getAsJsonObject();
        client.deleteRange(bytes(deleted.get("start")), bytes(deleted.get("end")));
        yield JsonNull.INSTANCE;
      }
      default -> throw new UnsupportedOperationException("the worker has no " + f);
    };
  }

  private static JsonElement cas(RawKVClient client, ByteString key, JsonObject value) {
    JsonElement expected = value.get("expected");
    Optional<ByteString> previous =
        expected.isJsonNull() ? Optional.empty() : Optional.of(bytes(expected));
    JsonObject answer = new JsonObject();
    try {
      client.compareAndSet(key, previous, bytes(value.get("new")));
      answer.addProperty("swapped", true);
      answer.add("previous", text(previous));
    } catch (RawCASConflictException conflict) {
      answer.addProperty("swapped", false);
      answer.add("previous", text(conflict.getPrevValue()));
    }
    return answer;
  }

  private static JsonArray pair(ByteString key, Optional<ByteString> value) {
    JsonArray pair = new JsonArray();
    pair.add(key.toStringUtf8());
    pair.add(text(value));
    return pair;
  }

  private static List<ByteString> list(JsonElement keys) {
    List<ByteString> list = new ArrayList<>();
    keys.getAsJsonArray().forEach(key -> list.add(bytes(key)));
    return list;
  }

  private static ByteString bytes(JsonElement text) {
    return ByteString.copyFromUtf8(text.isJsonNull() ? "" : text.getAsString());
  }

  private static JsonElement text(Optional<ByteString> value) {
    return value.<JsonElement>map(it -> new JsonPrimitive(it.toStringUtf8()))
        .orElse(JsonNull.INSTANCE);
  }
}
