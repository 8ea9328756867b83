// The index of a gallery: the course with its thumbnails, and the other pages by topic.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/cli/gallery/catalogue.hpp"

namespace snowflk::host::cli {

struct GalleryPage {
  const CatalogueEntry* listed = nullptr;
  std::string file;            // its name in the directory
  std::string thumbnail = {};  // an <svg> element, if it is a lesson
};

/// Percent-encodes a file name, so that it is a relative URL whatever it contains.
std::string file_url(std::string_view file);

/// Returns the HTML of the index. `omitted` is an optional footer note about skipped scenarios.
std::string gallery_index(const std::vector<GalleryPage>& pages, std::string_view omitted,
                          bool has_playground);

}  // namespace snowflk::host::cli
