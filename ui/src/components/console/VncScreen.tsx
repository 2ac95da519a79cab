import RFB from '@novnc/novnc'
import { ClipboardPaste, ExternalLink, Keyboard, MonitorDown, Scaling } from 'lucide-react'
import { useCallback, useEffect, useRef, useState } from 'react'
import { fetchBlob } from '../../api/client.ts'
import { Button } from '../../ui/Button.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Menu, MenuItem, MenuLabel } from '../../ui/Menu.tsx'
import { paths } from '../../util/paths.ts'
import { saveFile } from '../../util/save-file.ts'
import { browserHref, visitedSite } from '../../util/visited-site.ts'
import { useAction } from '../useAction.ts'
import { ConsoleFrame } from './ConsoleFrame.tsx'
import { KEY_COMBOS, pressCombo } from './key-strokes.ts'
import { shareClipboard } from './shared-clipboard.ts'
import { TypeTextDialog } from './TypeTextDialog.tsx'
import { consoleUrl, type LinkEvents, useConsoleLink } from './useConsoleLink.ts'

const CTRL_ALT_DEL = KEY_COMBOS[0]

export type ScreenProps = {
  vmId: string
  vmName: string
  canPopOut: boolean
  clipboard: 'shared' | 'after-restart' | 'off'
}

/** Screen of a VM with noVNC. Large: load it through `VncConsole`. */
export default function VncScreen({ vmId, vmName, canPopOut, clipboard }: ScreenProps) {
  const sharesClipboard = clipboard === 'shared'
  const screen = useRef<HTMLDivElement>(null)
  const rfb = useRef<RFB | null>(null)
  const [fit, setFit] = useState(true)
  const fitNow = useRef(fit)
  const [typing, setTyping] = useState(false)

  const connect = useCallback(
    ({ opened, closed }: LinkEvents) => {
      const element = screen.current
      if (!element) return () => {}
      const client = new RFB(element, consoleUrl(vmId, 'vnc'), { shared: true })
      client.background = 'transparent'
      client.scaleViewport = fitNow.current
      client.showDotCursor = true
      const sync = sharesClipboard ? shareClipboard(client, navigator.clipboard) : () => {}
      element.addEventListener('focusin', sync)
      client.addEventListener('connect', () => {
        element.querySelector('canvas')?.setAttribute('aria-label', `Screen of ${vmName}`)
        element.querySelector('canvas')?.setAttribute('role', 'img')
        opened()
        client.focus({ preventScroll: true })
      })
      // noVNC logs an error when a closed connection is closed again.
      let live = true
      const ended = () => {
        live = false
        closed()
      }
      client.addEventListener('disconnect', ended)
      rfb.current = client
      return () => {
        element.removeEventListener('focusin', sync)
        client.removeEventListener('disconnect', ended)
        if (live) client.disconnect()
        rfb.current = null
      }
    },
    [vmId, vmName, sharesClipboard],
  )
  const { status, retryNow } = useConsoleLink(connect)

  useEffect(() => {
    fitNow.current = fit
    if (rfb.current) rfb.current.scaleViewport = fit
  }, [fit])

  const openViewer = useAction({
    title: `Open ${vmName} in remote-viewer`,
    run: () => fetchBlob('POST', '/vms/{id}/console/viewer', { params: { id: vmId } }),
    onSuccess: file => saveFile(file, `${vmName}.vv`),
    done: 'Open the downloaded file within two minutes',
  })
  const offline = status === 'connected' ? null : 'The console is not connected'
  const press = (combo: (typeof KEY_COMBOS)[number]) => {
    if (!rfb.current) return
    pressCombo(rfb.current, combo.keys)
    rfb.current.focus()
  }
  const tools = (
    <>
      {CTRL_ALT_DEL && (
        <Button disabledReason={offline} onClick={() => press(CTRL_ALT_DEL)}>
          {CTRL_ALT_DEL.label}
        </Button>
      )}
      <Menu trigger={<IconButton label="Other keys" icon={<Keyboard />} disabledReason={offline} />}>
        <MenuLabel>Send keys</MenuLabel>
        {KEY_COMBOS.map(combo => (
          <MenuItem key={combo.label} disabledReason={offline} onSelect={() => press(combo)}>
            {combo.label}
          </MenuItem>
        ))}
      </Menu>
      <IconButton
        label="Type text into the VM"
        icon={<ClipboardPaste />}
        disabledReason={offline}
        onClick={() => setTyping(true)}
      />
      <IconButton
        label={fit ? 'Show at actual size' : 'Fit to window'}
        icon={<Scaling />}
        aria-pressed={fit}
        onClick={() => setFit(!fit)}
      />
      <IconButton
        label="Open in remote-viewer"
        icon={<MonitorDown />}
        busy={openViewer.isPending}
        disabledReason={visitedSite ? `At another site, use lqx --site ${visitedSite} vm console --graphical` : offline}
        onClick={() => openViewer.mutate()}
      />
      {canPopOut && (
        <IconButton
          label="Open in a new window"
          icon={<ExternalLink />}
          onClick={() =>
            window.open(browserHref(paths.vmConsole(vmId)), `console-${vmId}`, 'popup,width=1024,height=820')
          }
        />
      )}
    </>
  )
  return (
    <>
      <ConsoleFrame
        label={`Screen of ${vmName}`}
        status={status}
        onRetry={retryNow}
        onEnter={() => rfb.current?.focus()}
        screen={screen}
        tools={tools}
        screenClass="overflow-auto"
      />
      {typing && (
        <TypeTextDialog
          keyboard={() => rfb.current}
          onCopy={clipboard === 'off' ? undefined : text => rfb.current?.clipboardPasteFrom(text)}
          whyNoCopy={sharesClipboard ? null : 'Clipboard sharing takes effect when the VM restarts'}
          onClose={() => setTyping(false)}
        />
      )}
    </>
  )
}
