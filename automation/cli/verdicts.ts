import type {
  BmcTest,
  ChannelTestResult,
  HostNetworkProbes,
  HostNetworkTest,
  UpdateFeed,
} from '../../mgmt/api-types.ts'

/** Tests respond with status 200 even when they fail. These functions return why one has failed, by operation. */
export const VERDICTS: Record<string, (result: never) => string | null> = {
  testNotificationChannel: ({ error }: ChannelTestResult) => error,
  testBmc: ({ problem, untrustedFingerprint }: BmcTest) =>
    problem ?? (untrustedFingerprint && `The BMC has an untrusted certificate: ${untrustedFingerprint}`),
  testHostNetworks: ({ findings }: HostNetworkTest) => findings.map(({ message }) => message).join(' '),
  testHostNetworksFromHost: ({ probes }: HostNetworkProbes) =>
    probes
      .filter(({ result }) => result !== 'ok')
      .map(({ address, result }) => `${address} ${result === 'small-only' ? 'loses large packets' : 'is unreachable'}.`)
      .join(' '),
  checkUpdateFeed: ({ problem }: UpdateFeed) => problem,
}
