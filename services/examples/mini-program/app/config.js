// Register each of these as a request domain (request 合法域名).
module.exports = {
  backend: "https://mini.code.example",
  // The name that both carriers share. Leave it empty if the province has none.
  shared: "https://code.example",
  carriers: ["https://a.code.example", "https://b.code.example"],
};
