using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Gatherings;

/// <summary>The response that a call of a gathering would have got alone. An error replaces the other two parts.
/// </summary>
internal readonly record struct GatheredReply(int Status, object? Body, ErrorReply? Error = null)
{
    public static GatheredReply Of(ErrorReply error) => new(Refusals.StatusOf(error), Body: null, error);

    public static GatheredReply Of(object body, bool isNew) =>
        new(isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK, body);
}
