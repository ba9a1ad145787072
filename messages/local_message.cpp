#include "messages/local_message.hpp"

#include <caf/detail/pretty_type_name.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include <memory>

namespace troupe {

namespace {

/// An element by itself, as caf::message_builder keeps it. Copies share their message until one is changed.
class local_element final : public caf::type_erased_value {
public:
  local_element(caf::message whole, std::size_t place) : whole_(std::move(whole)), place_(place) {}

  caf::rtti_pair type() const override { return whole_.type(place_); }
  const void* get() const override { return whole_.get(place_); }
  void* get_mutable() override { return whole_.get_mutable(place_); }
  std::string stringify() const override { return whole_.stringify(place_); }
  caf::type_erased_value_ptr copy() const override { return std::make_unique<local_element>(*this); }
  caf::error load(caf::deserializer& source) override { return whole_.load(place_, source); }
  caf::error save(caf::serializer& sink) const override { return whole_.save(place_, sink); }

private:
  caf::message whole_;
  std::size_t place_;
};

} // namespace

template <class Base>
std::size_t local_elements<Base>::size() const noexcept {
  return types_.size();
}

template <class Base>
std::uint32_t local_elements<Base>::type_token() const noexcept {
  return token_;
}

template <class Base>
caf::rtti_pair local_elements<Base>::type(std::size_t place) const noexcept {
  return types_[place];
}

template <class Base>
void* local_elements<Base>::get_mutable(std::size_t place) {
  return const_cast<void*>(this->get(place));
}

template <class Base>
std::string local_elements<Base>::stringify(std::size_t place) const {
  const auto [number, info] = types_[place];
  return info != nullptr ? caf::detail::pretty_type_name(*info) : caf::numbered_type_names[number - 1];
}

template <class Base>
caf::type_erased_value_ptr local_elements<Base>::copy(std::size_t place) const {
  return std::make_unique<local_element>(caf::message{caf::message::data_ptr{copy_all(), false}}, place);
}

template <class Base>
caf::error local_elements<Base>::load(std::size_t /*place*/, caf::deserializer& /*source*/) {
  return caf::sec::unknown_type;
}

template <class Base>
caf::error local_elements<Base>::save(std::size_t /*place*/, caf::serializer& /*sink*/) const {
  return caf::sec::unknown_type;
}

template class local_elements<caf::detail::message_data>;
template class local_elements<caf::type_erased_tuple>;

} // namespace troupe
