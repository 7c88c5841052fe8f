//! An image CAPTCHA with digits in the registration form (XEP-0158 section 4). The stream stores
//! the digits, and accepts one answer. This stops simple scripts but not OCR; use invitations
//! against that.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rand::random_range;
use sha1::{Digest, Sha1};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, StanzaError};

const MEDIA: &str = "urn:xmpp:media-element";
const WIDTH: usize = 240;
const HEIGHT: usize = 80;
/// The pen path of each digit, as pairs of x and y.
const STROKES: [&str; 10] = [
    "103042463818060210",
    "022028",
    "01103041430848",
    "0110304143244547381807",
    "38300545",
    "4000043344473808",
    "3010030718384745341405",
    "004018",
    "14030110304143341405071838474534",
    "4334140301103041453818",
];

/// Creates a challenge. Returns the digits, the form fields and the image (XEP-0231).
pub fn challenge() -> (String, [Element; 2], Element) {
    let digits = format!("{:06}", random_range(0..1_000_000));
    let picture = encode(&render(&digits)).expect("the pixels fill the image");
    let id = format!("sha1+{}@bob.xmpp.org", hex::encode(Sha1::digest(&picture)));
    let media = Element::new("media", MEDIA)
        .attr("width", WIDTH.to_string())
        .attr("height", HEIGHT.to_string())
        .child(
            Element::new("uri", MEDIA)
                .attr("type", "image/png")
                .text(&format!("cid:{id}")),
        );
    let fields = [
        forms::field("hidden", "challenge", "").child(forms::value(&id)),
        forms::field("text-single", "ocr", "Enter the six digits in the image")
            .child(forms::required())
            .child(media),
    ];
    let data = Element::new("data", "urn:xmpp:bob")
        .attr("cid", id)
        .attr("type", "image/png")
        .attr("max-age", "0")
        .text(&STANDARD.encode(picture));
    (digits, fields, data)
}

pub fn check(digits: Option<String>, query: &Element) -> Result<(), StanzaError> {
    let reason = match (
        digits,
        Submitted::within(query).and_then(|form| form.text("ocr")),
    ) {
        (Some(digits), Some(read)) if read.replace(' ', "") == digits => return Ok(()),
        (Some(_), Some(_)) => "wrong captcha answer; request a new form",
        _ => "each attempt needs a new form and the answer to its captcha",
    };
    Err(StanzaError::not_acceptable().with_text(reason))
}

fn render(digits: &str) -> Vec<u8> {
    let mut pixels = vec![255; WIDTH * HEIGHT];
    let phase = random_range(0.0..6.0f32);
    let mut line = |from: (f32, f32), to: (f32, f32), pen: usize| {
        let steps = (to.0 - from.0).hypot(to.1 - from.1) * 2.0;
        for part in (0..steps as u32).map(|step| step as f32 / steps) {
            let x = from.0 + (to.0 - from.0) * part;
            let y = from.1 + (to.1 - from.1) * part;
            let (x, y) = (
                (x + 2.0 * (y / 7.0 + phase).sin()) as usize,
                (y + 4.0 * (x / 13.0 + phase).sin()) as usize,
            );
            (0..pen * pen).for_each(|dot| {
                pixels[(y + dot / pen).min(HEIGHT - 1) * WIDTH + (x + dot % pen).min(WIDTH - 1)] =
                    40
            });
        }
    };
    for (index, digit) in digits.bytes().enumerate() {
        let middle = (32.0 + 34.0 * index as f32, random_range(32.0..46.0));
        let size = random_range(4.5..6.0);
        let (sin, cos) = random_range(-0.25..0.25f32).sin_cos();
        let point = |pair: &[u8]| {
            let x = (f32::from(pair[0] - b'0') - 2.0) * size;
            let y = (f32::from(pair[1] - b'0') - 4.0) * size;
            (middle.0 + x * cos - y * sin, middle.1 + x * sin + y * cos)
        };
        STROKES[usize::from(digit - b'0')]
            .as_bytes()
            .windows(4)
            .step_by(2)
            .for_each(|two| line(point(two), point(&two[2..]), 3));
    }
    for pen in [1, 1, 2] {
        line(
            (0.0, random_range(10.0..70.0)),
            (WIDTH as f32, random_range(10.0..70.0)),
            pen,
        );
    }
    pixels
}

fn encode(pixels: &[u8]) -> Result<Vec<u8>, png::EncodingError> {
    let mut file = Vec::new();
    png::Encoder::new(&mut file, WIDTH as u32, HEIGHT as u32)
        .write_header()?
        .write_image_data(pixels)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_answer_to_current_challenge_is_accepted() {
        let answer = |read: &str| {
            Element::new("query", xmpp_core::ns::REGISTER).child(
                forms::form("submit", xmpp_core::ns::REGISTER)
                    .child(forms::text_field("ocr", "", read)),
            )
        };
        let (digits, _, picture) = challenge();
        assert!(
            STANDARD
                .decode(picture.content())
                .unwrap()
                .starts_with(b"\x89PNG")
        );
        assert!(check(Some(digits.clone()), &answer(&digits)).is_ok());
        assert!(check(None, &answer(&digits)).is_err());
        assert!(check(Some(digits), &answer("12345")).is_err());
    }
}
