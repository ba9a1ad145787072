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
  plugins: [shortErrors],
  operationsSorter: (one, other) => placeOf(one) - placeOf(other),
  layout: "BaseLayout",
  displayRequestDuration: true,
  tryItOutEnabled: true,
  defaultModelsExpandDepth: 0,
  validatorUrl: null,
});
