// Layering rules: which folder may include which.
#include <algorithm>
#include <array>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

struct Arrow {
  std::string_view from;
  std::vector<std::string_view> to;  // folders, or one file
};

// A folder may include its own files too.
const std::array kArrows{
    Arrow{"core/base", {}},
    Arrow{"core/trace", {"core/base"}},
    Arrow{"core/raft", {"core/base", "core/trace"}},
    Arrow{"core/bitcask", {"core/base", "core/trace"}},
    Arrow{"core/wire",
          {"core/base", "core/trace", "core/raft/messages.hpp", "core/raft/configuration.hpp"}},
    Arrow{"core/machine", {"core/base", "core/trace", "core/bitcask", "core/wire"}},
    Arrow{"core/kv", {"core/base", "core/trace", "core/bitcask", "core/wire", "core/machine"}},
    Arrow{"core/node",
          {"core/base", "core/trace", "core/raft", "core/bitcask", "core/wire", "core/machine"}},
    Arrow{"core/typed", {"core/base", "core/bitcask", "core/machine", "core/kv", "snowflk"}},
    Arrow{"snowflk", {}},  // the public headers in core/public
    Arrow{"sim/host", {"core", "snowflk", "sim", "real/node/running_nodes.hpp"}},
    Arrow{"sim", {"core", "snowflk"}},
    Arrow{"real", {"core", "snowflk"}},
    Arrow{"tools", {"core", "snowflk", "sim", "real"}},
    Arrow{"tests", {"core", "snowflk", "sim", "real", "tools"}},
};

/// The subfolders of `folder`, lowest layer first. Each may include only earlier ones, and neither
/// unlisted subfolders nor the files directly in `folder`.
struct Layers {
  std::string_view folder;
  std::vector<std::string_view> topics;
};

const std::array kLayers{
    Layers{"core/bitcask",
           {"io", "format", "log", "recovery", "keys", "store", "compaction", "testing"}},
    Layers{"core/node",
           {"api", "apply", "outbox", "membership", "disk", "replication", "audit", "snapshot",
            "requests", "repair"}},
    Layers{"real",
           {"os", "config", "access", "net", "http", "disk", "peers", "redis", "watch", "server",
            "embedded", "client", "node", "admin"}},
    Layers{"sim",
           {"base",  "swarm",    "network", "disk",  "history",    "clients",  "state", "journal",
            "world", "faults",   "check",   "story", "trace_file", "scenario", "chain", "search",
            "hunt",  "timeline", "page",    "play",  "systems",    "host"}},
    Layers{"sim/host",
           {"workers", "base", "run", "search", "node", "campaign", "shrink", "explore", "hunt",
            "testing"}},
    Layers{"sim/world", {"links", "plan", "nodes"}},
    Layers{"sim/check", {"spec", "raft", "node", "clients", "convergence"}},
    Layers{"sim/systems",
           {"raft", "core_raft", "full", "light", "raft_only", "user", "user_raft", "user_store"}},
    Layers{"sim/scenario", {"syntax"}},
    Layers{"tools/cli",
           {"base", "run", "node", "gallery", "campaign", "explore", "replay", "shrink", "hunt",
            "check", "tlc", "data", "server", "demo"}},
};

/// The only non-standard headers that core may include: CPU intrinsics and feature detection.
/// Standard C++ headers are recognised by having no dot in their names.
constexpr std::array<std::string_view, 3> kCoreHeadersWithDot{"nmmintrin.h", "immintrin.h",
                                                              "cpuid.h"};

bool lies_in(std::string_view path, std::string_view place) {
  return path == place || (path.starts_with(place) && path.substr(place.size()).starts_with("/"));
}

const Arrow* row_of(std::string_view path) {
  const auto* row =
      std::ranges::find_if(kArrows, [&](const Arrow& arrow) { return lies_in(path, arrow.from); });
  return row == kArrows.end() ? nullptr : row;
}

/// The name between `open` and `close` in an #include line; empty for any other line.
std::string_view included(std::string_view line, char open, char close) {
  if (!line.starts_with("#include")) return {};
  const std::size_t from = line.find(open);
  if (from == std::string_view::npos) return {};
  const std::size_t to = line.find(close, from + 1);
  return to == std::string_view::npos ? std::string_view{} : line.substr(from + 1, to - from - 1);
}

std::string must_not(std::string_view folder, std::string_view header) {
  return std::string{folder} + " must not include \"" + std::string{header} +
         "\": docs/change/ARCHITECTURE.md shows which folder may";
}

std::string wrong_topic(std::string_view path, std::string_view header) {
  for (const Layers& layers : kLayers) {
    if (!lies_in(path, layers.folder) || !lies_in(header, layers.folder)) continue;
    for (const std::string_view topic : layers.topics) {
      const std::string folder = std::string{layers.folder} + "/" + std::string{topic};
      if (lies_in(header, folder)) break;  // Allowed here; nested layers are checked later.
      if (lies_in(path, folder)) return must_not(folder, header);
    }
  }
  return {};
}

std::string wrong_include(const Arrow& arrow, std::string_view path, std::string_view header) {
  if (row_of(header) == nullptr) {
    return "include \"" + std::string{header} + "\" by its path from the top of the tree";
  }
  if (lies_in(header, arrow.from)) return wrong_topic(path, header);
  for (const std::string_view place : arrow.to) {
    if (lies_in(header, place)) return {};
  }
  return must_not(arrow.from, header);
}

}  // namespace

std::vector<Finding> check_arrows(const Source& source) {
  const Arrow* arrow = row_of(source.path);
  if (arrow == nullptr) return {};
  std::vector<Finding> findings;
  const std::string code = code_of(source.text);
  int number = 0;
  for (const std::string_view line : lines_of(code)) {
    ++number;
    if (const auto header = included(line, '"', '"'); !header.empty()) {
      const std::string sentence = wrong_include(*arrow, source.path, header);
      if (!sentence.empty()) findings.push_back({source.path, number, sentence});
    }
    const auto system = included(line, '<', '>');
    const bool standard =
        system.find_first_of("./") == std::string_view::npos ||
        std::ranges::find(kCoreHeadersWithDot, system) != kCoreHeadersWithDot.end();
    // Optional adapter headers may include their test framework.
    const bool adapts =
        (source.path == "core/public/snowflk/rapidcheck.hpp" && system == "rapidcheck.h") ||
        (lies_in(source.path, "core/public/snowflk/frameworks") &&
         !source.path.ends_with("/hooks.hpp"));
    if (lies_in(source.path, "core") && !standard && !adapts) {
      findings.push_back(
          {source.path, number,
           "core may include only the standard library, not <" + std::string{system} + ">"});
    }
  }
  return findings;
}

std::vector<Finding> check_unused_headers(std::span<const Source> sources) {
  std::vector<std::string_view> needed;
  for (const Source& source : sources) {
    for (const std::string_view line : lines_of(source.text)) {
      if (const auto header = included(line, '"', '"'); !header.empty()) needed.push_back(header);
    }
  }
  std::ranges::sort(needed);
  std::vector<Finding> findings;
  for (const Source& source : sources) {
    if (!source.path.ends_with(".hpp")) continue;
    // Public headers are included relative to core/public.
    std::string_view name = source.path;
    if (constexpr std::string_view kPublic = "core/public/"; name.starts_with(kPublic)) {
      name.remove_prefix(kPublic.size());
    }
    if (std::ranges::binary_search(needed, name)) continue;
    findings.push_back({source.path, 0, "unused header: remove it"});
  }
  return findings;
}

}  // namespace snowflk::tidy
