namespace TimeMachine.ReleasedApplication;

public enum Speed
{
    Normal,
    Express,
}

/// <summary>A job with an enum, which 0.5.0 stores as a number.</summary>
public sealed record Parcel(string Name, Speed Speed);
