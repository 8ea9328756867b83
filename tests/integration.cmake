# The tests that only `tools/test --integration` runs, as patterns for their names. All other tests
# need nothing but the dependencies of the build, Python and redis-cli.
set(integration_patterns
  # Third-party programs and libraries, a browser, or root.
  "clients/.*"
  "cluster/(file_systems/.*|named_nodes|operations|readiness_test)"
  "libraft.*"
  "programs/.*"
  "servers/.*"
  "tools/(ci|installed|programs|tlc)"
  "viewer/page"
  # Users' projects, which are compiled against an installation.
  "examples/(assertions/.*|fetch_content|installed_parts|old_compiler|your_.*)"
  # Long end-to-end runs of the searches, the commands, the examples and the development scripts.
  "digests"
  "examples/(counter|endless|judged|locks|profiles|stock)"
  "scripts/.*"
  "sim/(report/play/playground|report/story/order|search/exhaustive|search/recorded_worlds)_test"
  "swarm/beyond"
  "tools/(base/interrupt|hunt/hunt|replay/bisect_command|run/own_files)_test"
  "tools/(campaign|explore)/.*"
  "tools/manual"
  # Tests of the simulator's power to find bugs, most with a bug planted in a copy of the command.
  "examples/tutorial"
  "sim/(checkers/floors_test|engine/plan/fault_rates_test)"
  "tools/.*/planted_.*")
list(JOIN integration_patterns "|" integration_pattern)
set(integration_pattern "^(${integration_pattern})$")

add_custom_target(integration_tests)

# Leaves TARGET out of the default build, and builds it with the target integration_tests.
function(snowflk_only_for_integration target)
  set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL TRUE)
  add_dependencies(integration_tests ${target})
endfunction()
