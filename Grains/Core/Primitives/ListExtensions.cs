using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace TimeMachine.Core.Primitives;

internal static class ListExtensions
{
    /// <summary>Appends all items to another list, and empties this one.</summary>
    /// <remarks>A turn moves dozens of lists, mostly empty. Plain AddRange would cast each to an interface.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void MoveTo<T>(this List<T> from, List<T> to)
    {
        if (from.Count > 0)
        {
            to.AddRange(CollectionsMarshal.AsSpan(from));
            from.Clear();
        }
    }
}
