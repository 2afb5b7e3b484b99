using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace TimeMachine.Core.Primitives;

/// <summary>Assertions that stay on in Release. A failure is a programmer error, never an expected refusal.</summary>
public static class Invariant
{
    /// <summary>Checks a condition. The compiler fills in <paramref name="text"/> with its source text.</summary>
    /// <exception cref="InvariantViolationException">The condition is false.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Require(
        [DoesNotReturnIf(false)] bool condition,
        [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        if (!condition)
        {
            Throw(text);
        }
    }

    /// <summary>Marks code that must be unreachable.</summary>
    /// <exception cref="InvariantViolationException">Always.</exception>
    [DoesNotReturn]
    public static void Fail(string text) => throw new InvariantViolationException(text);

    [DoesNotReturn]
    private static void Throw(string text) => throw new InvariantViolationException(text);
}
