using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

public sealed partial class SystemStateMachine
{
    private int _databaseCount;

    private JobAnswer PutDatabase(SystemCommand command, CommandNumber number)
    {
        var present = Routes.Databases.Of(command.Database!.Name);
        var isThere = present.Revision != CommandNumber.None;
        var wanted = command.IfMatch;
        if (wanted is not null && wanted != (isThere ? present.Revision : MustNotExist))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, present.Revision);
        }

        if (!isThere && _databaseCount >= _options.DatabasesMax)
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        _databaseCount += isThere ? 0 : 1;
        var database = command.Database with { Revision = number };
        Routes.Put(database);
        _rows.Value.Clear();
        DatabaseCodec.Write(_rows.Value, database);
        _rows.Put(_rows.DatabaseKeyOf(database.Name));
        return new JobAnswer(ErrorCode.None, number) { IsNew = !isThere };
    }
}
