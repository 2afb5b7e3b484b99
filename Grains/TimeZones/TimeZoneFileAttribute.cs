using System.ComponentModel.DataAnnotations;

namespace TimeMachine.Grains.TimeZones;

/// <summary>The setting is empty, or the path of a valid file of time zones.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class TimeZoneFileAttribute : ValidationAttribute
{
    public TimeZoneFileAttribute() => ErrorMessage = "the path of a readable file in the format NZD";

    public override bool IsValid(object? value)
    {
        try
        {
            TimeZoneData.Load(value as string ?? "");
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
