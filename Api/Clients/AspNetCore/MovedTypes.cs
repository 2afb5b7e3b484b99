using System.Runtime.CompilerServices;
using TimeMachine.AspNetCore;

// Programs that were compiled against this package find these types in TimeMachine.Client.
[assembly: TypeForwardedTo(typeof(IJobHandler<>))]
[assembly: TypeForwardedTo(typeof(JobResult))]
[assembly: TypeForwardedTo(typeof(WebhookContext))]
