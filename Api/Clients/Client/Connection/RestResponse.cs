using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>A successful response of the REST interface.</summary>
/// <param name="Status">The HTTP status, 200 to 299.</param>
/// <param name="Body">The body. It is JSON for all operations of the OpenAPI document.</param>
/// <param name="Url">The address of the node that responded.</param>
public sealed record RestResponse(int Status, string Body, string Url)
{
    private const int PooledCharsMax = 64 * 1024;

    /// <summary>Whether the request was a change.</summary>
    internal bool IsOfChange { get; init; }

    /// <summary>The node's time, from the header <c>Date</c>.</summary>
    internal DateTimeOffset? Date { get; init; }

    /// <summary>Deserializes the body.</summary>
    /// <exception cref="TimeMachineException">The body has another form, so the address is probably not a node's.
    /// </exception>
    public T Read<T>(JsonTypeInfo<T> type)
    {
        try
        {
            // For a text, the serializer takes three times its length from a pool, and each thread keeps its buffer.
            var value = Body.Length > PooledCharsMax
                ? JsonSerializer.Deserialize(Encoding.UTF8.GetBytes(Body), type)
                : JsonSerializer.Deserialize(Body, type);
            return value ?? throw new JsonException("The body is null.");
        }
        catch (JsonException error)
        {
            throw new TimeMachineException(new RequestError
            {
                Message = $"The response of {Url} cannot be read. Is it the address of a node? {error.Message}",
                Status = Status,
                MayHaveTakenEffect = IsOfChange,
                Cause = error,
            });
        }
    }
}
