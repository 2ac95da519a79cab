import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import { pipeline } from 'node:stream'
import { createServer } from 'node:tls'
import { freePorts } from '../../../mgmt/src/testing/ports.ts'
import { openChroot } from './chroot.ts'

const EXTENSIONS = ['dom', 'xml', 'simplexml', 'mbstring', 'ctype', 'tokenizer', 'iconv']
const php = (variable: string, value: object) => `<?php $${variable} = json_decode('${JSON.stringify(value)}', true);\n`

/** A SAML provider on the loopback interface. `barbara` has the password `secret`. */
export async function startSamlProvider(acsUrl: string) {
  const chroot = await openChroot(dir => ({ SIMPLESAMLPHP_CONFIG_DIR: dir }))
  const { dir, key, cert } = chroot
  const [port = 0, tlsPort = 0] = await freePorts(2)
  const url = `https://127.0.0.1:${tlsPort}/`
  const config = {
    baseurlpath: url,
    ...Object.fromEntries(
      ['certdir', 'metadatadir', 'tempdir', 'session.phpsession.savepath'].map(name => [name, dir]),
    ),
    secretsalt: 'for tests',
    timezone: 'UTC',
    'logging.handler': 'errorlog',
    'enable.saml20-idp': true,
    'module.enable': { exampleauth: true, core: true, saml: true },
  }
  const barbara = { uid: ['barbara'], displayName: ['Barbara Liskov'], groups: ['faculty', 'R&D'] }
  const hosted = { host: '__DEFAULT__', privatekey: 'key.pem', certificate: 'cert.pem', auth: 'people' }
  const setSessionSeconds = (seconds: number) =>
    chroot.write('config.php', php('config', { ...config, 'session.duration': seconds }))
  await setSessionSeconds(8 * 3600)
  await chroot.write(
    'authsources.php',
    php('config', { people: { 0: 'exampleauth:UserPass', 'barbara:secret': barbara } }),
  )
  await chroot.write('saml20-idp-hosted.php', php('metadata', { 'urn:example:idp': hosted }))

  /** Replaces the settings that the provider has for the product. */
  const configure = (options: object = {}) => {
    const nameId = {
      NameIDFormat: 'urn:oasis:names:tc:SAML:2.0:nameid-format:persistent',
      'simplesaml.nameidattribute': 'uid',
    }
    const remote = { AssertionConsumerService: acsUrl, ...nameId, ...options }
    return chroot.write('saml20-sp-remote.php', php('metadata', { 'urn:limiquantix': remote }))
  }
  await configure()

  const settings = ['display_errors=0', ...EXTENSIONS.map(name => `extension=${name}`)].flatMap(each => ['-d', each])
  await chroot.serve(port, 'php8.2', ...settings, '-S', `127.0.0.1:${port}`, '-t', '/usr/share/simplesamlphp/www')
  // PHP's own web server has no TLS.
  const proxy = createServer({ key, cert }, socket => pipeline(socket, connect(port, '127.0.0.1'), socket, () => {}))
  await once(proxy.listen(tlsPort, '127.0.0.1'), 'listening')
  return {
    metadata: await (await fetch(`http://127.0.0.1:${port}/saml2/idp/metadata.php`)).text(),
    metadataUrl: `${url}saml2/idp/metadata.php`,
    ca: cert,
    configure,
    setSessionSeconds,
    /** Signs with a new key from now on. */
    async replaceKey({ bits, days }: { bits: number; days: number }) {
      const name = randomUUID()
      await chroot.newCertificate(name, bits, days)
      const files = { privatekey: `${name}key.pem`, certificate: `${name}cert.pem` }
      await chroot.write('saml20-idp-hosted.php', php('metadata', { 'urn:example:idp': { ...hosted, ...files } }))
    },
    async stop() {
      proxy.close()
      await chroot.stop()
    },
  }
}
