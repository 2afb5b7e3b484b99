using TimeMachine.Core.Node;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Grains.Front;

/// <summary>The reasons for which the page of a backup is refused.</summary>
internal static class PageProblems
{
    /// <summary>Explains why <see cref="BackupPage.TryRead"/> has failed.</summary>
    public static ErrorReply OfBytes(ErrorCode code) => InvalidField.Because(
        "data",
        code == ErrorCode.UnsupportedFormat ? "was made by a newer version" : "is no page of a backup, or was changed");

    /// <summary>Returns the first invalid limit of a database, or null.</summary>
    public static ErrorReply? OfDatabases(BackupPage page) => page.Databases
        .Select(static record => DatabaseRules.Check(DatabaseMapper.SpecOf(record)))
        .FirstOrDefault(static error => error is not null);
}
