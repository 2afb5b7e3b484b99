using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Client;

/// <summary>A lambda, or a method of a class, that handles jobs. Each parameter gets its value by its type.</summary>
internal sealed class HandlerMethod
{
    public const string UsesReflection = "It calls the handler by reflection. Use AddJob, AddHandler and AddWorker.";

    /// <summary>Any other result could stand for a failure, or for work that has not run yet.</summary>
    private static readonly Type[] ResultTypes =
    [
        typeof(void), typeof(Task), typeof(ValueTask), typeof(JobOutcome), typeof(Task<JobOutcome>),
        typeof(ValueTask<JobOutcome>),
    ];

    private readonly MethodInfo _method;
    private readonly Func<IServiceProvider, object> _targetOf;
    private readonly List<Func<Call, object?>> _arguments = [];
    private readonly List<ServiceParameter> _services = [];
    private bool _takesToken;

    private HandlerMethod(
        Type job, MethodInfo method, IEnumerable<ParameterInfo> parameters, Func<IServiceProvider, object> targetOf)
    {
        _method = method;
        _targetOf = targetOf;
        foreach (var parameter in parameters)
        {
            _arguments.Add(Bind(parameter, job));
        }
    }

    /// <summary>Null for a lambda.</summary>
    private Type? Class { get; init; }

    /// <exception cref="ArgumentException">The end of the handler's work cannot be seen.</exception>
    [RequiresUnreferencedCode(UsesReflection)]
    public static HandlerMethod Of(Type job, Delegate handler)
    {
        if (!handler.HasSingleTarget)
        {
            throw new ArgumentException($"The handler of {job.Name} combines several delegates. Pass only one.");
        }

        RequireResult(job, handler.Method);
        return new(job, InvokeOf(handler), ParametersOf(handler), _ => handler);
    }

    /// <exception cref="ArgumentException">The class does not have exactly one fitting method.</exception>
    [RequiresUnreferencedCode(UsesReflection)]
    public static HandlerMethod Of<TJob>(Type handler)
    {
        var method = handler.IsAssignableTo(typeof(JobHandler<TJob>))
            ? typeof(JobHandler<TJob>).GetMethod(nameof(JobHandler<>.HandleAsync))!
            : FindMethod(typeof(TJob), handler);
        RequireResult(typeof(TJob), method);
        return new(typeof(TJob), method, method.GetParameters(), services => services.GetRequiredService(handler))
        {
            Class = handler,
        };
    }

    /// <summary>The delegate of an extension method has already bound that method's first parameter.</summary>
    [RequiresUnreferencedCode(UsesReflection)]
    public static IEnumerable<ParameterInfo> ParametersOf(Delegate handler) =>
        handler.Method.GetParameters().TakeLast(InvokeOf(handler).GetParameters().Length);

    /// <summary>Returns a sentence for each parameter that would get no value.</summary>
    public IEnumerable<string> FindProblems(IServiceProvider services) =>
        _services.Select(parameter => parameter.FindProblem(services)).OfType<string>();

    /// <summary>Registers a handler that takes its services from the scope of one attempt.</summary>
    public void AddTo<T>(IServiceCollection services)
    {
        // If the class is that service itself, the application registers it. A wrapper would call itself.
        if (Class != typeof(JobHandler<T>))
        {
            services.AddScoped<JobHandler<T>>(scope => new ScopedHandler<T>(this, scope));
        }
    }

    [RequiresUnreferencedCode(UsesReflection)]
    private static MethodInfo InvokeOf(Delegate handler) => handler.GetType().GetMethod(nameof(Action.Invoke))!;

    [RequiresUnreferencedCode(UsesReflection)]
    private static MethodInfo FindMethod(Type job, Type handler)
    {
        var methods = handler.GetMethods(BindingFlags.Public | BindingFlags.Instance)
            .Where(static method => method is { Name: "Handle" or "HandleAsync", IsGenericMethod: false })
            .Where(method => method.GetParameters().Any(parameter => parameter.ParameterType == job))
            .ToList();
        return methods is [var only]
            ? only
            : throw new ArgumentException(
                $"{handler.Name} needs exactly one public instance method Handle or HandleAsync with a parameter of "
                + $"the type {job.Name}, but has {methods.Count}.");
    }

    private static void RequireResult(Type job, MethodInfo method)
    {
        if (method.ReturnType == typeof(void) && method.IsDefined(typeof(AsyncStateMachineAttribute)))
        {
            throw new ArgumentException(
                $"The handler of {job.Name} is async void, so its job would end before its work. Return a Task.");
        }

        if (!ResultTypes.Contains(method.ReturnType))
        {
            throw new ArgumentException(
                $"The handler of {job.Name} returns {method.ReturnType}, which does not say how its job has ended. "
                + "Return nothing, a Task or a JobOutcome. To drop the value of a lambda, write its body in braces, "
                + "and await its task there.");
        }
    }

    private Func<Call, object?> Bind(ParameterInfo parameter, Type job)
    {
        var type = parameter.ParameterType;
        if (type == job)
        {
            return static call => call.Job;
        }

        if (type == typeof(CancellationToken))
        {
            _takesToken = true;
            return static call => call.Token;
        }

        if (type == typeof(AttemptContext))
        {
            return static call => call.Context;
        }

        var service = new ServiceParameter(parameter);
        _services.Add(service);
        return call => service.Resolve(call.Scope);
    }

    private async Task<JobOutcome> RunAsync(Call call)
    {
        var target = _targetOf(call.Scope);
        var arguments = _arguments.Select(argument => argument(call)).ToArray();
        switch (_method.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null))
        {
            case JobOutcome outcome:
                return outcome;
            case Task<JobOutcome> task:
                return await task.ConfigureAwait(false);
            case ValueTask<JobOutcome> task:
                return await task.ConfigureAwait(false);
            case Task task:
                await task.ConfigureAwait(false);
                return ResultOfReturn(call);
            case ValueTask task:
                await task.ConfigureAwait(false);
                return ResultOfReturn(call);
            case null when _method.ReturnType == typeof(void):
                return ResultOfReturn(call);
            default:
                throw new InvalidOperationException("The handler returned null.");
        }
    }

    /// <summary>A handler that knows of a stop may have returned because of it. The exception lets middleware roll
    /// back, as if the handler had thrown it.</summary>
    private JobOutcome ResultOfReturn(Call call) =>
        (_takesToken && call.Token.IsCancellationRequested) || call.Context.Held?.IsStopNoticed == true
            ? throw new OperationCanceledException(
                "The handler has returned after it was told to stop. If its work is finished, it must return "
                + "JobOutcome.Done.",
                call.Token)
            : JobOutcome.Done;

    private sealed record Call(object? Job, AttemptContext Context, IServiceProvider Scope, CancellationToken Token);

    private sealed class ScopedHandler<T>(HandlerMethod method, IServiceProvider scope) : JobHandler<T>
    {
        public override Task<JobOutcome> HandleAsync(T job, AttemptContext context, CancellationToken token) =>
            method.RunAsync(new Call(job, context, scope, token));
    }
}
