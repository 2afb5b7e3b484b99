namespace TimeMachine.Core.Timetables;

/// <summary>The range of a field of a cron expression, and the names of its values from the lowest.</summary>
internal sealed record CronField(string Name, int Min, int Max, params string[] Names)
{
    public static CronField Second { get; } = new("second", 0, 59);

    public static CronField Minute { get; } = new("minute", 0, 59);

    public static CronField Hour { get; } = new("hour", 0, 23);

    public static CronField DayOfMonth { get; } = new("day of the month", 1, 31);

    public static CronField Month { get; } =
        new("month", 1, 12, "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");

    /// <summary>Both 0 and 7 are Sunday.</summary>
    public static CronField DayOfWeek { get; } =
        new("day of the week", 0, 7, "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

    /// <summary>The number of different values.</summary>
    public int Size => Names.Length > 0 ? Names.Length : Max - Min + 1;
}
