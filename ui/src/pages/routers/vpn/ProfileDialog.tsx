import { Download } from 'lucide-react'
import type { Vpn, VpnPeer } from '../../../../../mgmt/api-types.ts'
import { profileOf } from '../../../../../mgmt/src/network/routers/vpn/profile.rules.ts'
import { LOSE_SECRET, useUnsaved } from '../../../stores/unsaved.ts'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { QrCode } from '../../../ui/QrCode.tsx'
import { saveFile } from '../../../util/save-file.ts'

/** The keys are only known right after they were generated or entered. */
export type Profile = { peer: VpnPeer; privateKey?: string | undefined; presharedKey?: string | undefined }

/** A denser code cannot be scanned from a screen. */
const MAX_QR_LENGTH = 1_000
/** WireGuard names its interface after the file, and allows 15 characters. The end of the address keeps long names apart. */
const fileNameOf = ({ name, address }: VpnPeer) =>
  `${name.length <= 15 ? name : `${name.slice(0, 11)}-${address.split('.').at(-1)}`}.conf`

export function ProfileDialog({
  vpn,
  peer,
  privateKey,
  presharedKey,
  onClose,
}: Profile & { vpn: Vpn; onClose: () => void }) {
  const hasPresharedKey = vpn.state.connections.some(each => each.peerId === peer.id && each.hasPresharedKey)
  const text = profileOf(
    vpn.state,
    peer,
    privateKey,
    presharedKey ?? (hasPresharedKey ? '<the preshared key>' : undefined),
  )
  const description = privateKey
    ? 'Import it into WireGuard now. Its private key is not stored, and cannot be shown again.'
    : "Fill in the peer's private key. If that is lost, edit the peer and clear its public key."
  useUnsaved(privateKey !== undefined, LOSE_SECRET)
  const download = () => saveFile(new Blob([text], { type: 'application/octet-stream' }), fileNameOf(peer))
  const footer = (
    <>
      <Button onClick={onClose}>Done</Button>
      <Button variant="primary" icon={<Download />} onClick={download}>
        Download
      </Button>
    </>
  )
  return (
    <Modal
      open
      size="lg"
      locked={!!privateKey}
      title={`Configuration of ${peer.name}`}
      description={description}
      footer={footer}
      onClose={onClose}
    >
      <div className="flex gap-4 max-sm:flex-col">
        <pre className="min-w-0 flex-1 rounded-sm bg-sunken p-3 font-mono text-xs whitespace-pre-wrap wrap-anywhere">
          {text}
        </pre>
        {privateKey && text.length <= MAX_QR_LENGTH && <QrCode text={text} label="QR code of the configuration" />}
      </div>
    </Modal>
  )
}
