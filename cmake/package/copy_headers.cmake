# Copies headers and all headers of ours that they include from SOURCE to TO, and makes their includes begin with
# "troupe/", so that no generic name such as base/ or command/ is on the include path of users.
# Included at install time with SOURCE, TO and the list HEADERS set.
cmake_policy(PUSH)
cmake_policy(VERSION 4.4) # install scripts begin without policies
set(seen ${HEADERS})
while(HEADERS)
  list(POP_FRONT HEADERS header)
  file(STRINGS ${SOURCE}/${header} includes REGEX "^#include \"")
  foreach(include ${includes})
    string(REGEX REPLACE "^#include \"(.*)\".*" "\\1" name "${include}")
    if(NOT name IN_LIST seen)
      list(APPEND seen ${name})
      list(APPEND HEADERS ${name})
    endif()
  endforeach()
  file(READ ${SOURCE}/${header} text)
  string(REPLACE "#include \"" "#include \"troupe/" text "${text}")
  file(WRITE ${TO}/${header} "${text}")
endwhile()
cmake_policy(POP)
