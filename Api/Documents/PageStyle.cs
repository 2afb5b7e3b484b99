namespace TimeMachine.Api.Documents;

/// <summary>Fits Swagger UI to a phone, and shortens its pages: long examples scroll, and a single media type is
/// hidden.</summary>
internal static class PageStyle
{
    public const string Html = """
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <style>
        .swagger-ui .responses-table:not(.live-responses-table) pre { max-height: 9em; overflow: auto; }
        .swagger-ui .response-control-media-type, .swagger-ui .response-control-examples__title { display: none; }
        .swagger-ui .response-controls { padding-top: 0; }
        .swagger-ui .responses-table .tab { margin: 4px 0; padding: 0; }
        .swagger-ui .responses-table .response td { padding-top: 6px; }
        .swagger-ui .responses-table .response-col_description__inner p { margin: 0; }
        </style>
        """;
}
