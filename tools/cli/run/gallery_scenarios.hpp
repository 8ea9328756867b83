// The scenarios of scenarios/ that tell how Raft and its storage work.
#pragma once

#include <span>

namespace snowflk::tools {

struct GalleryScenario {
  const char* name;  // "replication/figure8.json"
  const char* text;
};

std::span<const GalleryScenario> gallery_scenarios();

}  // namespace snowflk::tools
