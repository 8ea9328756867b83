// A thread pool on the JVM. Keys and values are integers, so patterns suffice to read a message.
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

final class Node {
  private static final Map<String, String> DATA = new HashMap<>();

  private static String field(String line, String name) {
    var matcher = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(line);
    return matcher.find() ? matcher.group(1) : "";
  }

  private static void send(String source, String destination, String fields) {
    System.out.printf(
        "{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{%s}}%n", source, destination, fields);
  }

  private static synchronized String execute(String type, String line) {
    String key = field(line, "key");
    String old = DATA.get(key);
    if (type.equals("write")) {
      DATA.put(key, field(line, "value"));
    } else if (old == null) {
      return "\"error\",\"code\":20";
    } else if (type.equals("read")) {
      return "\"read_ok\",\"value\":" + old;
    } else if (!DATA.replace(key, field(line, "from"), field(line, "to"))) {
      return "\"error\",\"code\":22";
    }
    return "\"" + type + "_ok\"";
  }

  private static void reply(String line, String type) {
    send(field(line, "dest"), field(line, "src"),
        "\"in_reply_to\":" + field(line, "msg_id") + ",\"type\":" + type);
  }

  public static void main(String[] arguments) throws IOException {
    var pool = Executors.newScheduledThreadPool(2);
    var input = new BufferedReader(new InputStreamReader(System.in));
    input.lines().forEach(line -> {
      String type = field(line, "type");
      String name = field(line, "dest");
      if (type.equals("init")) {
        reply(line, "\"init_ok\"");
        Runnable gossip = () -> send(name, "n1",
            "\"type\":\"gossip\",\"now\":" + System.nanoTime() + ",\"random\":" + Math.random());
        pool.scheduleWithFixedDelay(gossip, 70, 70, TimeUnit.MILLISECONDS);
      } else if (!name.equals("n1")) {
        send(field(line, "src"), "n1", line.replaceAll(".*\"body\":\\{(.*)}}", "$1"));
      } else if (!type.equals("gossip")) {
        pool.execute(() -> reply(line, execute(type, line)));
      }
    });
  }
}
