import { expect, it } from 'vitest'
import { parseConnections } from './ovs-conntrack.ts'

const line = (protocol: string, from: string, to: string, rest: string) =>
  `${protocol},orig=(src=${from},dst=${to},sport=40000,dport=53),reply=(src=${to},dst=${from},sport=53,dport=40000),zone=3${rest}`

it('finds the open connections, without those that are closing or that a rule has blocked', () => {
  const dump = [
    line('tcp', '192.0.2.1', '192.0.2.2', ',protoinfo=(state=ESTABLISHED)'),
    line('tcp', '192.0.2.3', '192.0.2.2', ',protoinfo=(state=TIME_WAIT)'),
    line('tcp', '192.0.2.4', '192.0.2.2', ',mark=1,protoinfo=(state=ESTABLISHED)'),
    line('udp', '2001:db8::1', '2001:db8::2', ',mark=32'),
  ].join('\n')
  expect(parseConnections(dump)).toEqual([
    { protocol: 'tcp', source: '192.0.2.1', destination: '192.0.2.2', sourcePort: 40_000, port: 53 },
    { protocol: 'udp', source: '2001:db8::1', destination: '2001:db8::2', sourcePort: 40_000, port: 53 },
  ])
})
