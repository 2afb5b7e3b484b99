using System.Runtime.CompilerServices;

namespace TimeMachine.Client;

/// <summary>Copies the fields of any object, without reflection.</summary>
internal static class ShallowCopy
{
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    public static extern object Of(object value);
}
