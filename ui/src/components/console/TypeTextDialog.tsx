import { useEffect, useState } from 'react'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { TextArea } from '../../ui/Input.tsx'
import { ProgressBar } from '../../ui/ProgressBar.tsx'
import { Select } from '../../ui/Select.tsx'
import { FormDialog } from '../FormDialog.tsx'
import { type Keyboard, pressStroke, strokesOf } from './key-strokes.ts'
import { KEYBOARDS, type KeyboardName } from './keyboards.ts'

/** A guest's keyboard buffer holds 16 bytes; at this pace nothing is lost, even under emulation. */
const STROKE_MS = 24

const LAYOUTS = (Object.keys(KEYBOARDS) as KeyboardName[]).map(value => ({ value, label: KEYBOARDS[value].label }))
const STORAGE_KEY = 'guest-keyboard'
const rememberedKeyboard = (): KeyboardName =>
  LAYOUTS.find(({ value }) => value === localStorage.getItem(STORAGE_KEY))?.value ?? 'us'

type Props = {
  keyboard: () => Keyboard | null
  /** Copies text to the guest's clipboard, if clipboard sharing is on. */
  onCopy: ((text: string) => void) | undefined
  whyNoCopy: string | null
  onClose: () => void
}

/** Types text as key strokes. Works without guest agent, for example at a boot prompt or a login form. */
export function TypeTextDialog({ keyboard: keysOf, onCopy, whyNoCopy, onClose }: Props) {
  const [text, setText] = useState('')
  const [done, setDone] = useState<number | null>(null)
  const [keyboard, setKeyboard] = useState(rememberedKeyboard)
  const { strokes, unknown } = strokesOf(text, keyboard)

  useEffect(() => {
    // Some browsers ask for permission or refuse; the user can then paste the text manually.
    navigator.clipboard?.readText().then(
      clip => setText(current => current || clip),
      () => {},
    )
  }, [])

  // biome-ignore lint/correctness/useExhaustiveDependencies: the text cannot change while it is typed
  useEffect(() => {
    if (done === null) return
    const stroke = strokes[done]
    const keys = keysOf()
    if (!stroke || !keys) {
      onClose()
      return
    }
    pressStroke(keys, stroke)
    const timer = setTimeout(() => setDone(done + 1), STROKE_MS)
    return () => clearTimeout(timer)
  }, [done])

  const reason =
    strokes.length === 0 ? 'There is no text to type' : unknown.length > 0 ? 'Some characters cannot be typed' : null
  const error =
    unknown.length > 0
      ? `This keyboard layout has no key for ${unknown.slice(0, 5).join(' ')}${unknown.length > 5 ? ' …' : ''}. ` +
        'Remove it from the text.'
      : undefined
  return (
    <FormDialog
      requests={null}
      onClose={onClose}
      title="Type text into the VM"
      description="Sent as keystrokes, so it works without a clipboard in the guest."
      action="Type text"
      cancel={done === null ? 'Cancel' : 'Stop'}
      reason={reason}
      submit={{ isPending: done !== null, error: null }}
      onSubmit={() => setDone(0)}
      secondary={
        onCopy && (
          <Button
            disabledReason={whyNoCopy ?? (text === '' ? 'There is no text to copy' : null)}
            onClick={() => {
              onCopy(text)
              onClose()
            }}
          >
            Copy to guest clipboard
          </Button>
        )
      }
    >
      <Field label="Text" error={error} hint={`${strokes.length} keystrokes`}>
        <TextArea mono rows={6} value={text} readOnly={done !== null} onChange={event => setText(event.target.value)} />
      </Field>
      <Field label="Guest keyboard layout">
        <Select
          options={LAYOUTS}
          value={keyboard}
          disabled={done !== null}
          onChange={name => {
            setKeyboard(name)
            localStorage.setItem(STORAGE_KEY, name)
          }}
        />
      </Field>
      {done !== null && <ProgressBar label="Typing" value={done / strokes.length} />}
    </FormDialog>
  )
}
