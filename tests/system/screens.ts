import { gunzipSync } from 'node:zlib'
import { saveArtifact } from '../lib/artifacts.ts'
import { colours, likeness } from '../lib/picture.ts'
import { decodePng, decodePpm, type Picture } from '../lib/png.ts'
import { until } from '../lib/wait.ts'
import { GUEST_MS, type StageContext } from './context.ts'

/** A VM's screen according to libvirt's own tool: the second channel for pictures. */
export async function hostScreen(context: StageContext, vmId: string): Promise<Picture> {
  const file = '/run/screen-of-test'
  await context.virsh(`screenshot ${vmId} ${file} >/dev/null`)
  const bytes = Buffer.from(await context.run(`gzip -c ${file} | base64 -w0`, 120_000), 'base64')
  const picture = gunzipSync(bytes)
  const isPng = picture.readUInt32BE(0) === 0x89504e47
  saveArtifact(`virsh-screenshot-${vmId}.${isPng ? 'png' : 'ppm'}`, picture)
  return isPng ? decodePng(picture) : decodePpm(picture)
}

/** Waits until the open console has caught up with libvirt's picture. Only a blinking cursor may differ. */
export async function expectSameScreen(context: StageContext, vmId: string): Promise<void> {
  const isSame = async () => {
    const [host, browser] = [await hostScreen(context, vmId), await context.visitor.canvas()]
    return colours(host) > 1 && colours(browser) > 1 && likeness(browser, host) > 0.95
  }
  await until('browser and libvirt show the same picture', isSame, { deadlineMs: GUEST_MS, everyMs: 1000 })
}
