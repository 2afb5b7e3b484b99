using System.Net.Sockets;
using TimeMachine.Silo.Links;

namespace TimeMachine.Silo.Tests.Links;

/// <summary>The chaos run <c>links</c> checks the effect on a real network.</summary>
public sealed class SilentConnectionsTests
{
    [Fact]
    public void This_version_of_Orleans_has_the_socket_whose_timeout_a_node_sets() =>
        Assert.Equal(typeof(Socket), SilentConnections.SocketField?.FieldType);
}
