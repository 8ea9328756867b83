// What the demo prints: sentences, or one JSON object per line. Any thread may use it.
#pragma once

#include <mutex>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "real/client/local_cluster.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/demo/witness.hpp"

namespace snowflk::host::cli {

class Teller {
 public:
  explicit Teller(bool as_json) : as_json_(as_json) {}

  void event(std::string_view name, const std::string& sentence);
  void event(std::string_view name, real::LocalNode& node, const std::string& sentence);
  void cluster(real::LocalCluster& cluster, const std::string& directory);
  void help(const std::string& page, const std::string& directory);
  void recovered(const Recovered& recovered);

  /// Printing has failed, and not because the reader closed the pipe.
  [[nodiscard]] bool failed();
  Exit finish(Exit verdict);

 private:
  void say(const nlohmann::json& object, const std::string& sentence);

  std::mutex mutex_;
  Output out_;
  bool as_json_;
};

/// "was killed", "has ended with exit code 2".
std::string phrase_end(real::ProcessEnd end);
/// The last line of a command's output, without the command's name before it.
std::string last_line(const std::string& path);

}  // namespace snowflk::host::cli
