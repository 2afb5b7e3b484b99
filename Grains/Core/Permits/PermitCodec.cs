using System.Linq;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <summary>Encodes and decodes permit requests and responses. Format: docs/formats/system.md.</summary>
public static class PermitCodec
{
    public const byte FormatVersion = 1;

    public static void Write(ByteWriter writer, PermitRequest request)
    {
        writer.U8(FormatVersion);
        writer.VarInt(request.Node.Value);
        writer.U64(request.Incarnation);
        writer.U64(request.Session);
        writer.VarI64(request.Sequence);
        writer.VarI64(request.AdoptedTerm.Value);
        writer.VarI64(request.AdoptedNumber);
        writer.VarI64(request.RouteRevision.Value);
        writer.VarInt(request.LevelMax.Value);
        writer.VarInt(request.Demands.Count);
        foreach (var demand in request.Demands)
        {
            writer.Bytes(demand.Route.Bytes);
            writer.VarInt(demand.HeldSlots);
            writer.VarInt(demand.HeldRate);
            writer.VarInt(demand.WantedSlots);
            writer.VarInt(demand.WantedRate);
            writer.VarInt(demand.SendAgesMs.Length);
            foreach (var age in demand.SendAgesMs.Span)
            {
                writer.VarInt(age);
            }
        }

        if (request.Demands.Any(static demand => demand.SendCount > 0))
        {
            foreach (var demand in request.Demands)
            {
                writer.VarInt(demand.SendCount);
            }
        }
    }

    public static void Write(ByteWriter writer, PermitResponse response)
    {
        writer.U8(FormatVersion);
        writer.VarInt(response.Node.Value);
        writer.U64(response.Session);
        writer.VarI64(response.Sequence);
        writer.VarI64(response.Number);
        writer.U16((ushort)response.Code);
        writer.VarI64(response.Term.Value);
        writer.VarI64(response.RouteRevision.Value);
        writer.VarInt(response.Grants.Count);
        foreach (var grant in response.Grants)
        {
            writer.Bytes(grant.Route.Bytes);
            writer.VarInt(grant.Slots);
            writer.VarInt(grant.Rate);
            writer.VarI64(grant.Since);
        }
    }

    /// <summary>Reads a request.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/> or
    /// <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryRead(ReadOnlySpan<byte> bytes, out PermitRequest? request)
    {
        request = null;
        var reader = new ByteReader(bytes);
        if (CheckVersion(ref reader) is var code and not ErrorCode.None)
        {
            return code;
        }

        var read = new PermitRequest
        {
            Node = new NodeId(reader.VarInt(ushort.MaxValue)),
            Incarnation = reader.U64(),
            Session = reader.U64(),
            Sequence = reader.VarI64(),
            AdoptedTerm = new Term(reader.VarI64()),
            AdoptedNumber = reader.VarI64(),
            RouteRevision = new CommandNumber(reader.VarI64()),
            LevelMax = new FeatureLevel((ushort)reader.VarInt(ushort.MaxValue)),
            Demands = ReadDemands(ref reader),
        };
        request = reader.AtEnd ? read : null;
        return reader.AtEnd ? ErrorCode.None : ErrorCode.MalformedFormat;
    }

    /// <summary>Reads a response.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/> or
    /// <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryRead(ReadOnlySpan<byte> bytes, out PermitResponse? response)
    {
        response = null;
        var reader = new ByteReader(bytes);
        if (CheckVersion(ref reader) is var code and not ErrorCode.None)
        {
            return code;
        }

        var read = new PermitResponse
        {
            Node = new NodeId(reader.VarInt(ushort.MaxValue)),
            Session = reader.U64(),
            Sequence = reader.VarI64(),
            Number = reader.VarI64(),
            Code = (ErrorCode)reader.U16(),
            Term = new Term(reader.VarI64()),
            RouteRevision = new CommandNumber(reader.VarI64()),
            Grants = ReadGrants(ref reader),
        };
        response = reader.AtEnd ? read : null;
        return reader.AtEnd ? ErrorCode.None : ErrorCode.MalformedFormat;
    }

    private static ErrorCode CheckVersion(ref ByteReader reader)
    {
        var version = reader.U8();
        if (reader.Failed)
        {
            return ErrorCode.MalformedFormat;
        }

        return version == FormatVersion ? ErrorCode.None : ErrorCode.UnsupportedFormat;
    }

    private static List<PermitDemand> ReadDemands(ref ByteReader reader)
    {
        var demands = new List<PermitDemand>();
        var count = reader.VarInt(PermitRequest.RoutesMax);
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            demands.Add(new PermitDemand(
                ReadRoute(ref reader),
                reader.VarInt(RouteLimits.ConcurrencyMax),
                reader.VarInt(RouteLimits.RatePerSecondMax),
                reader.VarInt(RouteLimits.ConcurrencyMax),
                reader.VarInt(RouteLimits.RatePerSecondMax))
            {
                SendAgesMs = ReadAges(ref reader),
            });
        }

        ReadSendCounts(ref reader, demands);
        return demands;
    }

    private static void ReadSendCounts(ref ByteReader reader, List<PermitDemand> demands)
    {
        if (reader.AtEnd)
        {
            return;
        }

        for (var i = 0; i < demands.Count; i++)
        {
            demands[i] = demands[i] with { SendCount = reader.VarInt() };
        }
    }

    private static int[] ReadAges(ref ByteReader reader)
    {
        var count = reader.VarInt(PermitDemand.SendsMax);
        var ages = count == 0 || reader.Failed ? [] : new int[count];
        for (var i = 0; i < ages.Length; i++)
        {
            ages[i] = reader.VarInt(PermitTiming.RestMs);
        }

        return ages;
    }

    private static List<PermitGrant> ReadGrants(ref ByteReader reader)
    {
        var grants = new List<PermitGrant>();
        var count = reader.VarInt(PermitResponse.GrantsMax);
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            grants.Add(new PermitGrant(
                ReadRoute(ref reader),
                reader.VarInt(RouteLimits.ConcurrencyMax),
                reader.VarInt(RouteLimits.RatePerSecondMax))
            {
                Since = reader.VarI64(),
            });
        }

        return grants;
    }

    private static RouteKey ReadRoute(ref ByteReader reader)
    {
        if (!RouteKey.TryDecode(reader.Bytes(RouteKey.BytesMax), out var route))
        {
            reader.Fail();
        }

        return route;
    }
}
