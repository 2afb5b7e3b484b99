namespace TimeMachine.Core.Log;

public sealed partial class NodeLog
{
    private readonly RollCall _rollCall = new();
    private bool _isClosing;

    // A roll call is optional, so it never takes the room that accepted work may need.
    private bool MayCallRoll => !IsAtReserve && _ordered.Exists(static log => !log.IsDamaged);

    private bool IsIdle => IsSynced && _markerDelayMs is null;

    /// <summary>Ends the log with enough roll calls that one of them survives any damaged page. Call it after each
    /// turn of a node that is about to stop.</summary>
    /// <returns>Whether they are synced, or cannot be written.</returns>
    public bool TryClose()
    {
        _isClosing = true;
        HastenMarker();
        return !MayCallRoll || (IsIdle && _rollCall.IsSpread);
    }

    private void AddRollCall(MonoMs now)
    {
        var isRepeatDue = _isClosing && IsIdle && !_rollCall.IsSpread;
        if (_victim is not null || !(_rollCall.TryTake(now) || isRepeatDue) || !MayCallRoll)
        {
            return;
        }

        Span<byte> payload = stackalloc byte[RollCall.PayloadBytes];
        foreach (var log in _ordered.FindAll(static log => !log.IsDamaged))
        {
            RollCall.Write(log, payload);
            var header = NewRecord(log, LogRecordKind.HardState) with
            {
                Term = log.Term,
                Index = log.Commit,
                Origin = LogRecordOrigin.Rewrite,
            };
            if (TryAdd(header, payload, OrdinarySlotsReserved) == LogAppendStatus.Appended)
            {
                log.NextSequence++;
            }
        }
    }
}
