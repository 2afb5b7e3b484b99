using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace TimeMachine.Api.Documents;

/// <summary>Implements an interface of Swashbuckle at run time.</summary>
/// <remarks>The test server loads this assembly without Swashbuckle. A class that implemented such an interface would
/// break each application that lists the types of all loaded assemblies.</remarks>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it at run time.")]
internal class Hook : DispatchProxy
{
    private Delegate _method = null!;

    /// <summary>Returns an object whose only method calls <paramref name="method"/>.</summary>
    public static T Of<T>(Delegate method)
        where T : class
    {
        var hook = Create<T, Hook>();
        ((Hook)(object)hook)._method = method;
        return hook;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        _method.Method.Invoke(_method.Target, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
}
