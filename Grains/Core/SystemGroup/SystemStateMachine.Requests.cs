using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <content>Remembers request ids and their results, so that a repeated request has no effect.</content>
public sealed partial class SystemStateMachine
{
    private readonly Dictionary<ulong, CommandNumber> _numberByKey = [];
    private readonly SortedDictionary<CommandNumber, KnownRequest> _requests = [];

    /// <summary>Returns the request id of a command while its result is remembered; otherwise none.</summary>
    public RequestId RequestOf(CommandNumber number) =>
        _requests.TryGetValue(number, out var known) ? known.Id : RequestId.None;

    /// <summary>Returns whether this request, or another one with the same key, was applied before.</summary>
    internal bool TryRepeat(RequestId id, out JobAnswer answer)
    {
        answer = default;
        if (id == RequestId.None || !_numberByKey.TryGetValue(id.Key, out var number))
        {
            return false;
        }

        var known = _requests[number];
        answer = known.Id == id ? known.Answer : new JobAnswer(ErrorCode.KeyReused);
        return true;
    }

    internal bool IsRequestsFull(SystemCommand command)
    {
        Prune();
        return command.RequestId != RequestId.None && _requests.Count >= _options.RequestsMax;
    }

    internal void Remember(RequestId id, CommandNumber number, JobAnswer answer)
    {
        if (id == RequestId.None)
        {
            return;
        }

        if (_numberByKey.TryGetValue(id.Key, out var earlier))
        {
            Forget(earlier);
        }

        var known = new KnownRequest(id, Clock.Now, answer);
        _numberByKey[id.Key] = number;
        _requests[number] = known;
        _rows.Value.Clear();
        _rows.Value.U128(id.Value);
        _rows.Value.VarI64(known.At.Value);
        _rows.Value.U16((ushort)answer.Code);
        _rows.Value.VarI64(answer.Version.Value);
        _rows.Value.Bool(answer.IsNew);
        _rows.Value.VarI64(answer.UnfinishedCount);
        _rows.Value.VarI64(answer.Offset.Value);
        _rows.Put(_rows.RequestKeyOf(number));
    }

    private void Prune()
    {
        while (_requests.Count > _options.RequestsNewerMin)
        {
            var (number, oldest) = First();
            if (Clock.Now - oldest.At <= _options.RequestAgeMs)
            {
                return;
            }

            Forget(number);
        }
    }

    private (CommandNumber Number, KnownRequest Request) First()
    {
        foreach (var (number, request) in _requests)
        {
            return (number, request);
        }

        return default;
    }

    private void Forget(CommandNumber number)
    {
        _numberByKey.Remove(_requests[number].Id.Key);
        _requests.Remove(number);
        _rows.Delete(_rows.RequestKeyOf(number));
    }
}
