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

SwaggerUIBundle({
  url: "/openapi.json",
  dom_id: "#swagger-ui",
  presets: [SwaggerUIBundle.presets.apis],
  plugins: [shortErrors],
  layout: "BaseLayout",
  displayRequestDuration: true,
  tryItOutEnabled: true,
  defaultModelsExpandDepth: 0,
  validatorUrl: null,
});
