using System.Runtime.ExceptionServices;

namespace TimeMachine.Orleans;

/// <summary>Lets the client's exceptions reach a caller on another silo, with their codes and details.</summary>
/// <remarks>The inner exception stays behind, because it may be of any type. The message has its text.</remarks>
[RegisterConverter]
internal sealed class ExceptionConverter
    : IConverter<TimeMachineException, ExceptionSurrogate>, IConverter<JobBatchException, BatchExceptionSurrogate>
{
    public TimeMachineException ConvertFromSurrogate(in ExceptionSurrogate surrogate)
    {
        var error = JsonSerializer.Deserialize<RequestError>(surrogate.Error)! with { IsFinal = surrogate.IsFinal };
        return WithTrace(new TimeMachineException(error, surrogate.Message), surrogate.StackTrace);
    }

    public JobBatchException ConvertFromSurrogate(in BatchExceptionSurrogate surrogate) => WithTrace(
        new JobBatchException(JsonSerializer.Deserialize<List<BatchResult>>(surrogate.Results)!), surrogate.StackTrace);

    public ExceptionSurrogate ConvertToSurrogate(in TimeMachineException value) =>
        new(value.Message, JsonSerializer.Serialize(value.Error), value.Error.IsFinal, value.StackTrace);

    public BatchExceptionSurrogate ConvertToSurrogate(in JobBatchException value) =>
        new(JsonSerializer.Serialize(value.Results), value.StackTrace);

    private static T WithTrace<T>(T exception, string? stackTrace)
        where T : Exception =>
        stackTrace is null ? exception : (T)ExceptionDispatchInfo.SetRemoteStackTrace(exception, stackTrace);
}

/// <summary>A <see cref="TimeMachineException"/> on its way between silos. Its error is JSON.</summary>
[GenerateSerializer, Immutable, Alias("timemachine.client-exception")]
internal readonly record struct ExceptionSurrogate(string Message, string Error, bool IsFinal, string? StackTrace);

/// <summary>A <see cref="JobBatchException"/> on its way between silos. Its results are JSON.</summary>
[GenerateSerializer, Immutable, Alias("timemachine.batch-exception")]
internal readonly record struct BatchExceptionSurrogate(string Results, string? StackTrace);
