import { X509Certificate } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
import { selfSigned } from '../../../mgmt/src/system/openssl.ts'
import { ApiClient } from '../../lib/api.ts'
import { DnsServer } from '../../lib/dns.ts'
import { Pebble } from '../../lib/pebble.ts'
import { until } from '../../lib/wait.ts'
import { becomes, connection, hostPath } from '../changes.ts'
import { HOST_NAME, type StageContext } from '../context.ts'

/** This machine, as the appliance reaches it. */
const BUILD_MACHINE = '10.0.2.2'
const OWN_NAME = 'host.lqx.test'
const ACME = '/api/v1/certificate/acme'

/** The host's name and certificate, which are pending changes like its network. */
export function identityStage(context: StageContext): void {
  describe('the identity of the host', () => {
    it('a new name is removed when the change is reverted', async () => {
      const { id } = await context.api.change<Change>('PATCH', await hostPath(context), {
        hostName: 'another-name',
        confirmWithinSeconds: 120,
      })
      await becomes(context, id, 'waiting', 60_000)
      expect(await context.run('hostname')).toBe('another-name')
      await context.api.post(`/api/v1/changes/${id}/actions/revert`)
      await becomes(context, id, 'reverted', 60_000)
      expect(await context.run('hostname')).toBe(HOST_NAME)
    }, 180_000)

    it('a name that was set in the shell of the host is its name everywhere, permanently', async () => {
      const known = async () => (await context.api.get<{ hostName: string }>('/api/v1/setup')).hostName
      for (const name of ['from-the-shell', HOST_NAME]) {
        await context.run(`hostnamectl hostname ${name}`)
        expect(await context.run('hostname; cat /etc/hostname')).toBe(`${name}\n${name}`)
        await until('the service has it', async () => (await known()) === name, { deadlineMs: 60_000 })
      }
    }, 180_000)

    it('an uploaded certificate is kept once it is confirmed', async () => {
      const file = '/var/lib/limiquantix/tls/server.pem'
      const own = await selfSigned({ commonName: OWN_NAME, dnsNames: [OWN_NAME], addresses: [] })
      // The previous one is restored in the same way.
      for (const pem of [own, await context.run(`cat ${file}`)]) {
        const [key = '', certificate = ''] = pem.split(/(?=-----BEGIN CERTIFICATE)/)
        const { fingerprint256 } = new X509Certificate(certificate)
        const { id } = await context.api.change<Change>('PUT', '/api/v1/certificate', {
          certificate,
          key,
          confirmWithinSeconds: 120,
        })
        await becomes(context, id, 'waiting', 60_000, fingerprint256)
        expect((await context.api.post<Change>(`/api/v1/changes/${id}/actions/confirm`)).status).toBe('confirmed')
        expect(await context.run(`openssl x509 -in ${file} -noout -fingerprint -sha256`)).toContain(fingerprint256)
      }
      expect(context.api.pinned.certificate.fingerprint256).toBe(context.machine.fingerprint)
    }, 180_000)

    it('a certificate is issued by a CA, and replaced by the previous one without confirmation', async () => {
      const dns = await DnsServer.listen(name =>
        name === OWN_NAME ? new URL(context.machine.url).hostname : undefined,
      )
      const pebble = await Pebble.start({ dnsPort: dns.port, httpPort: 80, address: BUILD_MACHINE })
      const shown = async () => (await ApiClient.connect(context.machine.url)).pinned.certificate
      try {
        await context.api.change('PUT', ACME, {
          enabled: true,
          directory: pebble.directoryAt(BUILD_MACHINE),
          names: [OWN_NAME],
          termsAgreed: true,
          ca: pebble.ca,
        })
        await context.api.post(`${ACME}/actions/order`, { confirmWithinSeconds: 30 })
        await until('it is served', async () => (await shown()).subjectaltname === `DNS:${OWN_NAME}`, {
          deadlineMs: 120_000,
        })
        await until(
          'the old one is served',
          async () => (await shown()).fingerprint256 === context.machine.fingerprint,
          {
            deadlineMs: 60_000,
          },
        )
        context.api = await connection(context)
        await context.api.change('PUT', ACME, { enabled: false, directory: '' })
      } finally {
        await pebble.stop()
        dns.close()
      }
    }, 300_000)
  })
}
