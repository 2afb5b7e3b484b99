using TimeMachine.Api.Http;

namespace TimeMachine.Api;

/// <summary>A service that reports the memory of the REST interface. Thread-safe.</summary>
public sealed class ApiMemory
{
    private readonly BodyBudget _bodies;
    private readonly ResponseBudget _responses;

    internal ApiMemory(BodyBudget bodies, ResponseBudget responses)
    {
        _bodies = bodies;
        _responses = responses;
    }

    /// <summary>The bytes that are reserved for connections and request bodies.</summary>
    public long BodyBytes => _bodies.ConnectionBytes + _bodies.TakenBytes + _bodies.Reserve.TakenBytes;

    /// <summary>The limit of <see cref="BodyBytes"/>, including the reserve for cancels and workers.</summary>
    public long BodyBytesMax => _bodies.BytesMax + _bodies.Reserve.BytesMax;

    /// <summary>The bytes that are reserved for large responses.</summary>
    public long ResponseBytes => _responses.TakenBytes;
}
