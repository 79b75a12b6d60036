# dwcp_cluster_page(OUTPUT): a source with the page of cli/page/html: template, styles and scripts as one text. Colours and some parts
# are those of reports (reports/html). As a script it writes that source, at build time.
if(CMAKE_SCRIPT_MODE_FILE)
  cmake_minimum_required(VERSION 4.4)
  file(READ ${FOLDER}/page.html page)
  foreach(kind IN ITEMS STYLES SCRIPTS)
    set(all "")
    foreach(file IN LISTS ${kind})
      file(READ ${file} text)
      string(APPEND all "${text}\n")
    endforeach()
    string(REGEX MATCH "</(script|style)|<!--" breaks "${all}")
    if(breaks)
      message(FATAL_ERROR "the cluster page's ${kind} hold '${breaks}', which would end their element")
    endif()
    # An element's text is all between its tags: the policy allows this one, and no other.
    string(SHA256 hash_${kind} "${all}")
    string(REPLACE "@${kind}@" "${all}" page "${page}")
  endforeach()
  # As numbers: no literal is too long, and no text in it means anything to the compiler.
  file(WRITE ${OUTPUT}.html "${page}")
  file(READ ${OUTPUT}.html bytes HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
  string(REGEX REPLACE "(................................................................................)" "\\1\n"
    bytes "${bytes}")
  file(WRITE ${OUTPUT} "#include \"cli/page/page_text.hpp\"

namespace dwcp::cli {
namespace {

constexpr unsigned char page[] = {
${bytes}};

}  // namespace

std::string_view page_text() { return {reinterpret_cast<const char*>(page), sizeof page}; }
std::string_view page_style_sha256() { return \"${hash_STYLES}\"; }
std::string_view page_script_sha256() { return \"${hash_SCRIPTS}\"; }

}  // namespace dwcp::cli
")
  return()
endif()

function(dwcp_cluster_page output)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/html)
  set(reports ${PROJECT_SOURCE_DIR}/reports/html)
  set(styles ${reports}/styles/10-colours.css)
  foreach(name IN ITEMS page hosts groups side views)
    list(APPEND styles ${folder}/styles/${name}.css)
  endforeach()
  # In the order in which they need one another.
  set(scripts "")
  foreach(name IN ITEMS report element theme units)
    list(APPEND scripts ${reports}/scripts/${name}.js)
  endforeach()
  foreach(name IN ITEMS cluster words agent views confirm groups hosts options carry moves plans replications paths flights log problems outage guest_list guests host_page tasks recovery buckets rollout slo start)
    list(APPEND scripts ${folder}/scripts/${name}.js)
  endforeach()
  add_custom_command(OUTPUT ${output}
    COMMAND ${CMAKE_COMMAND} -DFOLDER=${folder} "-DSTYLES=${styles}" "-DSCRIPTS=${scripts}" -DOUTPUT=${output}
      -P ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
    DEPENDS ${styles} ${scripts} ${folder}/page.html ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
    COMMENT "Making the cluster's page" VERBATIM)
endfunction()
