# Everything that the README's first two commands need, from conda-forge and without root:
#
#   micromamba create --file environment.yml && micromamba activate snowflk
name: snowflk
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gxx>=14
  - gxx_linux-64
  # Programs that this compiler builds run on glibc 2.28 and later.
  - sysroot_linux-64=2.28
  - binutils
  - cmake>=3.25
  - make
  - ninja
  - cli11
  - fmt
  - nlohmann_json
  - openssl>=3
  - spdlog>=1.15
  - yaml-cpp
  - yaml-cpp-static
  - zlib
  # For tools/test. The package redis-server has redis-cli.
  - catch2
  - rapidcheck
  - git
  - pkg-config
  - python>=3.11
  - redis-server
