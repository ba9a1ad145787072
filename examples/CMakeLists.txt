cmake_minimum_required(VERSION 4.4)
project(troupe_examples LANGUAGES CXX)

find_package(troupe REQUIRED)

add_executable(worker_pool worker_pool.cpp)
target_link_libraries(worker_pool PRIVATE troupe::client)

add_executable(settings_service settings_service.cpp)
target_link_libraries(settings_service PRIVATE troupe::client)
