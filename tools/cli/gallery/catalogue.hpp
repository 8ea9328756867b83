// The scenarios that `sim list` and `sim gallery` show. The lessons of the Raft course come first.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/host/run/load_scenario.hpp"
#include "tools/cli/gallery/thumbnail.hpp"

namespace snowflk::host::cli {

struct CatalogueEntry {
  LoadedScenario loaded;
  std::string topic;                  // its folder: "replication"; may be empty
  std::string title;                  // "Figure 8"
  u32 lesson = 0;                     // its 1-based position in the course; 0: not a lesson
  ThumbnailSpec thumbnail_spec = {};  // what a lesson's thumbnail shows
  std::string store = {};  // the example store to run; if set, `loaded` has only name and story
};

struct Catalogue {
  std::vector<CatalogueEntry> listed;
  /// The bundled scenarios that cannot run with the user-defined state machine under test.
  std::vector<std::string_view> omitted;
};

Catalogue bundled_catalogue(const Target& target);
/// Builds a catalogue, without lessons, from the scenario files on the command line.
OrExit<Catalogue> catalogue_of(const Target& target, const std::vector<std::string>& files);

/// The heading of the scenario's group: "The course", "Replication".
std::string heading_of(const CatalogueEntry& listed);
/// Returns a note that lists the omitted scenarios and the reason; empty if none is omitted.
std::string omitted_scenarios_note(const Target& target, const Catalogue& catalogue);

}  // namespace snowflk::host::cli
