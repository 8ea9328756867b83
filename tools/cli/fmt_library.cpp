// Instantiates the templates that fmt 9 and 12 keep in their shared library. Neither Debian nor
// conda-forge ships a static libfmt.
#include <fmt/format-inl.h>

namespace fmt::detail {

template thousands_sep_result<char> thousands_sep_impl<char>(locale_ref);
template char decimal_point_impl<char>(locale_ref);
template dragonbox::decimal_fp<float> dragonbox::to_decimal<float>(float) noexcept;
template dragonbox::decimal_fp<double> dragonbox::to_decimal<double>(double) noexcept;

}  // namespace fmt::detail

#if FMT_VERSION >= 120000
template std::locale fmt::locale_ref::get<std::locale>() const;
#endif
