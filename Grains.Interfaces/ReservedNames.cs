namespace TimeMachine.Grains.Interfaces;

/// <summary>Names that the product uses for its own records.</summary>
public static class ReservedNames
{
    /// <summary>The collection in which a node keeps the records of declarations. They are stored as schedules that
    /// never run, and lists, counts and exports leave them out.</summary>
    public const string Declarations = "timemachine-declarations";
}
