namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>The rules for a page to restore.</summary>
public static class RestoreRules
{
    /// <summary>The highest offset that is taken on trust. Versions stay below 2^53 up to the offset 2^37, and each
    /// restore adds 2^28. So a wrong number leaves room for more than 200 further restores.</summary>
    public const long OffsetMax = 1L << 36;

    /// <summary>The highest offset of a verified backup. It leaves each vnode about four billion entries.</summary>
    public const long VerifiedOffsetMax = (1L << 37) - (1L << 32);

    /// <summary>The most routes in <see cref="RestoreSpec.StayedPaused"/>.</summary>
    public const int StayedPausedMax = 1_000;

    /// <summary>Returns why a page is invalid, or null. Its data is checked when it is decoded.</summary>
    public static ErrorReply? Check(RestoreSpec? page)
    {
        if (page is null)
        {
            return InvalidField.Because("body", "is required");
        }

        var offsetMax = page.IsOffsetVerified ? VerifiedOffsetMax : OffsetMax;
        if (page.Offset < 0 || page.Offset > offsetMax)
        {
            return InvalidField.Because(
                "offset",
                FormattableString.Invariant(
                    $"must be from 0 to {offsetMax}: a higher one leaves too little room for versions below 2^53"),
                FormattableString.Invariant($"0 to {offsetMax}"));
        }

        return (page.Database is null ? null : NameRules.Check("db", page.Database)) ?? Check(page.StayedPaused ?? []);
    }

    /// <summary>Returns why a page to fill losses with is invalid, or null.</summary>
    public static ErrorReply? CheckFill(FillSpec? page) => page switch
    {
        null => InvalidField.Because("body", "is required"),
        { BegunAtMs: <= 0 } => InvalidField.Because("begun_at", "must be the time at which the backup began"),
        { IsComplete: true, Data.IsEmpty: false } => InvalidField.Because("complete", "must be sent without data"),
        _ => Check(new RestoreSpec
        {
            Offset = page.Offset,
            IsOffsetVerified = page.IsOffsetVerified,
            Database = page.Database,
        }),
    };

    private static ErrorReply? Check(IReadOnlyList<RouteName> routes) => routes.Count > StayedPausedMax
        ? InvalidField.Because("stayed_paused", "must have at most 1,000 routes", "1000")
        : routes.Select(static route =>
                NameRules.Check("stayed_paused.db", route.Database) ?? NameRules.Check("stayed_paused.id", route.Id))
            .FirstOrDefault(static error => error is not null);
}
