using TimeMachine.Grains.Interfaces;
using TimeMachineException = TimeMachine.Client.TimeMachineException;

namespace TimeMachine.OrleansClient;

/// <summary>One call of a grain. <see cref="RestCall"/> and <see cref="FrequentChanges"/> decide about its keys and
/// repeats, and this class makes the tries.</summary>
internal sealed class GrainCall(IOutgoingGrainCallContext call)
{
    private static readonly RestResponse Accepted = new(Status: 200, Body: "", Url: "");

    private readonly GrainMethod _method = GrainMethod.Of(call.InterfaceMethod);
    private readonly BatchResults _batch = new();
    private RequestOptions? _options;

    /// <summary>The reply to the last try; null if it got none.</summary>
    private Reply? _reply;

    /// <summary>Sets the call's result. An outage becomes an error of the reply.</summary>
    public async Task RunAsync(TimeMachineClient client)
    {
        RequestError? failure = null;
        try
        {
            await SendAsync(client).ConfigureAwait(false);
        }
        catch (TimeMachineException ended)
        {
            failure = ended.Error;
        }

        var error = failure is null ? null : GrainErrors.ReplyOf(failure, _reply?.Error);
        var reply = _reply ?? (Reply)Activator.CreateInstance(call.InterfaceMethod.ReturnType.GenericTypeArguments[0])!;
        call.Result = _batch.Complete(failure) ?? reply with { Error = error };
    }

    private Task<RestResponse> SendAsync(TimeMachineClient client)
    {
        var request = _method.Request with { Send = TryAsync };
        if (_method.OptionsIndex < 0)
        {
            return client.SendAsync(request);
        }

        _options = (RequestOptions?)call.Request.GetArgument(_method.OptionsIndex) ?? new();
        request = request with
        {
            Options = new ChangeOptions { IdempotencyKey = _options.IdempotencyKey, IfVersion = _options.IfVersion },
        };
        return call.MethodName == nameof(IJobsGrain.CreateManyAsync)
            ? client.SendAsync(request with { FindError = (_, isUnsure) => _batch.Take((BatchReply)_reply!, isUnsure) })
            : FrequentChanges.SendAsync(client, request, CancellationToken.None);
    }

    private async Task<(RestResponse? Response, RequestError? Error)> TryAsync(RestRequest request, string? key)
    {
        if (_options is not null)
        {
            var options = _options with { IdempotencyKey = key, IfVersion = request.Options!.IfVersion };
            call.Request.SetArgument(_method.OptionsIndex, options);
        }

        try
        {
            await call.Invoke().ConfigureAwait(false);
            _reply = (Reply)call.Result!;
            return _reply.Error is { } refusal ? (null, GrainErrors.Of(refusal)) : (Accepted, null);
        }
        catch (Exception error) when (Grains.Interfaces.Outages.IsOutage(error))
        {
            _reply = null;
            return (null, GrainErrors.Of(error));
        }
    }
}
