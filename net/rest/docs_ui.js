// Starts Swagger UI with the description of this node. It is a separate file, so that the page needs no inline script.

// The body of every error is a problem document, so the page does not show its example for each of them.
const shortErrors = ({ React }) => ({
  wrapComponents: {
    response: (Response) => (props) => {
      const { code, response } = props;
      return React.createElement(Response, { ...props, response: code < "400" ? response : response.delete("content") });
    },
  },
});

// Swagger UI indents JSON by way of JavaScript's numbers, which would show 12345678901234567890 with other digits.
const keepingDigits = (_, value, { source }) => (typeof value === "number" ? JSON.rawJSON(source) : value);
function indented(json) {
  try {
    return JSON.stringify(JSON.parse(json, keepingDigits), null, 2);
  } catch {
    return json; // It is no JSON, or the browser lacks rawJSON.
  }
}
const exactNumbers = ({ React }) => ({
  wrapComponents: {
    responseBody: (Body) => (props) => {
      const { content, contentType, getComponent } = props;
      if (typeof content !== "string" || !/json/i.test(contentType)) return React.createElement(Body, props);
      const options = { language: "json", downloadable: true, fileName: "response.json", canCopy: true };
      const code = React.createElement(getComponent("HighlightCode", true), options, indented(content));
      return React.createElement("div", null, React.createElement("h5", null, "Response body"), code);
    },
  },
});

// A proxy may serve the node below a path.
const root = new URL(".", document.baseURI).href.slice(0, -1);

// The description lists operations by their paths, and a bulk write belongs between those of one path.
const FIRST_STEPS = ["putKey", "getKey", "postBulk", "deleteKey"];
const placeOf = (entry) => FIRST_STEPS.indexOf(entry.getIn(["operation", "operationId"]));

SwaggerUIBundle({
  url: `${root}/openapi.json`,
  requestInterceptor: (request) =>
    request.loadSpec ? request : Object.assign(request, { url: root + request.url.slice(location.origin.length) }),
  dom_id: "#swagger-ui",
  presets: [SwaggerUIBundle.presets.apis],
  plugins: [shortErrors, exactNumbers],
  operationsSorter: (one, other) => placeOf(one) - placeOf(other),
  layout: "BaseLayout",
  displayRequestDuration: true,
  tryItOutEnabled: true,
  defaultModelsExpandDepth: 0,
  validatorUrl: null,
});
