using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

public sealed partial class SystemStateMachine
{
    private JobAnswer CreateKey(SystemCommand command, CommandNumber number)
    {
        var keys = Routes.Keys;
        var wanted = command.ApiKey!;
        if (wanted.IsExpired(command.Time))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        // Expired keys stay listed until the next create. They block no name and do not count towards the limit.
        var count = 0;
        foreach (var (name, present) in keys.ByName)
        {
            var isSame = name == wanted.Name || present.Id == wanted.Id
                || present.Sha256.Span.SequenceEqual(wanted.Sha256.Span);
            if (isSame && !present.IsExpired(command.Time))
            {
                return new JobAnswer(ErrorCode.ApiKeyExists);
            }

            count += present.IsExpired(command.Time) ? 0 : 1;
        }

        if (count >= _options.KeysMax)
        {
            return new JobAnswer(ErrorCode.ApiKeysFull);
        }

        DropExpiredKeys(command.Time);
        var key = wanted with { Revision = number };
        keys.Add(key);
        Routes.OnKeysChanged(number);
        _rows.Value.Clear();
        ApiKeyCodec.Write(_rows.Value, key);
        _rows.Put(_rows.ApiKeyKeyOf(key.Id));
        return new JobAnswer(ErrorCode.None, number) { IsNew = true };
    }

    private JobAnswer DeleteKey(SystemCommand command, CommandNumber number)
    {
        if (Routes.Keys.Find(command.Name) is not { } key)
        {
            return new JobAnswer(ErrorCode.ApiKeyNotFound);
        }

        DropKey(key);
        Routes.OnKeysChanged(number);
        return new JobAnswer(ErrorCode.None, number);
    }

    private void DropExpiredKeys(UnixMs now)
    {
        foreach (var (_, key) in Routes.Keys.ByName)
        {
            if (key.IsExpired(now))
            {
                DropKey(key);
            }
        }
    }

    private void DropKey(ApiKey key)
    {
        Routes.Keys.Remove(key);
        _rows.Delete(_rows.ApiKeyKeyOf(key.Id));
    }
}
