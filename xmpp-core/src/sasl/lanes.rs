//! Batched PBKDF2 with AVX2, for importing accounts. Each password uses one SIMD lane, which is
//! faster than calling `pbkdf2` for each, even on a CPU with SHA extensions.
//!
//! The rounds are those of FIPS 180-4, sections 6.1.2, 6.2.2 and 6.4.2.

use std::arch::x86_64::*;
use std::array::from_fn;

use super::ScramHash;

/// The smallest batch for which this module is used. An empty lane costs as much as a full one, so
/// `pbkdf2` is faster for a few passwords.
pub const MIN_BATCH: usize = 5;

/// Computes `Hi(str, salt, i)` (RFC 5802 section 2.2) for each password and salt. Returns `None` if
/// the CPU lacks AVX2.
pub fn salted_passwords(
    hash: ScramHash,
    inputs: &[(&[u8], &[u8])],
    iterations: u32,
) -> Option<Vec<Vec<u8>>> {
    if !is_x86_feature_detected!("avx2") {
        return None;
    }
    // SAFETY: the CPU supports AVX2, which is the function's only requirement.
    #[expect(unsafe_code, reason = "AVX2 support can only be checked at run time")]
    let salted = unsafe { with_avx2(hash, inputs, iterations) };
    Some(salted)
}

#[target_feature(enable = "avx2")]
fn with_avx2(hash: ScramHash, inputs: &[(&[u8], &[u8])], iterations: u32) -> Vec<Vec<u8>> {
    match hash {
        ScramHash::Sha1 => {
            words_of_32::in_lanes(hash, inputs, iterations, SHA_1, |state, block| {
                words_of_32::sha1(state, block)
            })
        }
        ScramHash::Sha256 => {
            words_of_32::in_lanes(hash, inputs, iterations, SHA_256, |state, block| {
                words_of_32::sha2(state, block)
            })
        }
        ScramHash::Sha512 => {
            words_of_64::in_lanes(hash, inputs, iterations, SHA_512, |state, block| {
                words_of_64::sha2(state, block)
            })
        }
    }
}

/// Initial hash values (FIPS 180-4 section 5.3).
const SHA_1: [u32; 5] = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0];
const SHA_256: [u32; 8] = [
    0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
];
#[rustfmt::skip]
const SHA_512: [u64; 8] = [
    0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
    0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
];

/// SHA-512's round constants (section 4.2.3). The upper halves of the first 64 are SHA-256's
/// (section 4.2.2).
#[rustfmt::skip]
const ROUNDS: [u64; 80] = [
    0x428a2f98d728ae22, 0x7137449123ef65cd, 0xb5c0fbcfec4d3b2f, 0xe9b5dba58189dbbc, 0x3956c25bf348b538,
    0x59f111f1b605d019, 0x923f82a4af194f9b, 0xab1c5ed5da6d8118, 0xd807aa98a3030242, 0x12835b0145706fbe,
    0x243185be4ee4b28c, 0x550c7dc3d5ffb4e2, 0x72be5d74f27b896f, 0x80deb1fe3b1696b1, 0x9bdc06a725c71235,
    0xc19bf174cf692694, 0xe49b69c19ef14ad2, 0xefbe4786384f25e3, 0x0fc19dc68b8cd5b5, 0x240ca1cc77ac9c65,
    0x2de92c6f592b0275, 0x4a7484aa6ea6e483, 0x5cb0a9dcbd41fbd4, 0x76f988da831153b5, 0x983e5152ee66dfab,
    0xa831c66d2db43210, 0xb00327c898fb213f, 0xbf597fc7beef0ee4, 0xc6e00bf33da88fc2, 0xd5a79147930aa725,
    0x06ca6351e003826f, 0x142929670a0e6e70, 0x27b70a8546d22ffc, 0x2e1b21385c26c926, 0x4d2c6dfc5ac42aed,
    0x53380d139d95b3df, 0x650a73548baf63de, 0x766a0abb3c77b2a8, 0x81c2c92e47edaee6, 0x92722c851482353b,
    0xa2bfe8a14cf10364, 0xa81a664bbc423001, 0xc24b8b70d0f89791, 0xc76c51a30654be30, 0xd192e819d6ef5218,
    0xd69906245565a910, 0xf40e35855771202a, 0x106aa07032bbd1b8, 0x19a4c116b8d2d0c8, 0x1e376c085141ab53,
    0x2748774cdf8eeb99, 0x34b0bcb5e19b48a8, 0x391c0cb3c5c95a63, 0x4ed8aa4ae3418acb, 0x5b9cca4f7763e373,
    0x682e6ff3d6b2b8a3, 0x748f82ee5defb2fc, 0x78a5636f43172f60, 0x84c87814a1f0ab72, 0x8cc702081a6439ec,
    0x90befffa23631e28, 0xa4506cebde82bde9, 0xbef9a3f7b2c67915, 0xc67178f2e372532b, 0xca273eceea26619c,
    0xd186b8c721c0c207, 0xeada7dd6cde0eb1e, 0xf57d4f7fee6ed178, 0x06f067aa72176fba, 0x0a637dc5a2c898a6,
    0x113f9804bef90dae, 0x1b710b35131c471b, 0x28db77f523047d84, 0x32caab7b40c72493, 0x3c9ebe0a15c9bebc,
    0x431d67c49c100d4c, 0x4cc5d4becb3e42b6, 0x597f299cfc657e2a, 0x5fcb6fab3ad6faec, 0x6c44198c4a475817,
];

/// Defines SIMD PBKDF2 and SHA-2 for one word size. Only the intrinsics and shift amounts differ.
/// This is a macro because Rust has no trait for functions that require a target feature.
macro_rules! lanes {
    (
        $word:ty as $signed:ty, lanes: [$($lane:literal)*],
        add: $add:ident, right: $right:ident, left: $left:ident,
        splat: $splat:ident, load: $load:ident, store: $store:ident,
        rounds: $rounds:literal, constant: $constant:expr,
        sums: [$a1:literal $a2:literal $a3:literal, $e1:literal $e2:literal $e3:literal],
        schedule: [$x1:literal $x2:literal $x3:literal, $y1:literal $y2:literal $y3:literal],
    ) => {
        const BITS: i32 = <$word>::BITS as i32;
        const BYTES: usize = size_of::<$word>();
        const LANES: usize = [$($lane),*].len();

        #[target_feature(enable = "avx2")]
        #[inline]
        fn splat(word: $word) -> __m256i {
            $splat(word as $signed)
        }

        #[target_feature(enable = "avx2")]
        #[inline]
        fn load(word_of: impl Fn(usize) -> $word) -> __m256i {
            $load($(word_of($lane) as $signed),*)
        }

        #[target_feature(enable = "avx2")]
        #[inline]
        fn store(words: __m256i) -> [$word; LANES] {
            [$($store::<$lane>(words) as $word),*]
        }

        /// Rotates each word by `BY` bits. `REST` must be `BITS - BY`.
        #[target_feature(enable = "avx2")]
        #[inline]
        fn rotate_right<const BY: i32, const REST: i32>(words: __m256i) -> __m256i {
            _mm256_or_si256($right::<BY>(words), $left::<REST>(words))
        }

        /// Converts bytes to big-endian words, padded with zeros.
        fn words<const COUNT: usize>(bytes: &[u8]) -> [$word; COUNT] {
            let mut words = [0; COUNT];
            for (word, bytes) in words.iter_mut().zip(bytes.chunks(BYTES)) {
                let mut whole = [0; BYTES];
                whole[..bytes.len()].copy_from_slice(bytes);
                *word = <$word>::from_be_bytes(whole);
            }
            words
        }

        #[target_feature(enable = "avx2")]
        pub fn in_lanes<const STATE: usize>(
            hash: ScramHash,
            inputs: &[(&[u8], &[u8])],
            iterations: u32,
            initial: [$word; STATE],
            compress: impl Fn(&mut [__m256i; STATE], &[__m256i; 16]),
        ) -> Vec<Vec<u8>> {
            let mut salted = Vec::with_capacity(inputs.len());
            for inputs in inputs.chunks(LANES) {
                // Unused lanes repeat the last password.
                let input = |lane: usize| inputs[lane.min(inputs.len() - 1)];
                let keys: [[$word; 16]; LANES] = from_fn(|lane| match input(lane).0 {
                    // RFC 2104 section 2.
                    long if long.len() > 16 * BYTES => words(&hash.digest(long)),
                    key => words(key),
                });
                let first: [[$word; STATE]; LANES] = from_fn(|lane| {
                    let (password, salt) = input(lane);
                    words(&hash.hmac(password, &[salt, &1_u32.to_be_bytes()].concat()))
                });
                let sums = iterate(initial, &keys, &first, iterations, &compress);
                let bytes = |sum: &[$word; STATE]| sum.iter().flat_map(|word| word.to_be_bytes()).collect();
                salted.extend(sums[..inputs.len()].iter().map(bytes));
            }
            salted
        }

        /// Runs all iterations but the first. The inner and outer hash of an HMAC each begin with a
        /// block that depends only on the key, so it is hashed once. Their remaining input is also
        /// one block: the previous hash, padded as in section 5.1.
        #[target_feature(enable = "avx2")]
        fn iterate<const STATE: usize>(
            initial: [$word; STATE],
            keys: &[[$word; 16]; LANES],
            first: &[[$word; STATE]; LANES],
            iterations: u32,
            compress: impl Fn(&mut [__m256i; STATE], &[__m256i; 16]),
        ) -> [[$word; STATE]; LANES] {
            let keyed = |pad: u8| {
                let pad = <$word>::from_ne_bytes([pad; BYTES]);
                let mut state = initial.map(|word| splat(word));
                compress(&mut state, &from_fn(|at| load(|lane| keys[lane][at] ^ pad)));
                state
            };
            let inner = keyed(0x36);
            let outer = keyed(0x5c);
            let mut block = [splat(0); 16];
            for at in 0..STATE {
                block[at] = load(|lane| first[lane][at]);
            }
            block[STATE] = splat(1 << (BITS - 1));
            block[15] = splat(((16 + STATE) * 8 * BYTES) as $word);
            let mut sum: [__m256i; STATE] = from_fn(|at| block[at]);
            for _ in 1..iterations {
                for keyed in [&inner, &outer] {
                    let mut state = *keyed;
                    compress(&mut state, &block);
                    block[..STATE].copy_from_slice(&state);
                }
                for at in 0..STATE {
                    sum[at] = _mm256_xor_si256(sum[at], block[at]);
                }
            }
            let sum = sum.map(|words| store(words));
            from_fn(|lane| from_fn(|at| sum[at][lane]))
        }

        #[target_feature(enable = "avx2")]
        #[inline]
        pub fn sha2(state: &mut [__m256i; 8], block: &[__m256i; 16]) {
            let mut schedule = *block;
            let [mut a, mut b, mut c, mut d, mut e, mut f, mut g, mut h] = *state;
            for round in 0..$rounds {
                let at = round % 16;
                if round >= 16 {
                    let x = schedule[(at + 1) % 16];
                    let y = schedule[(at + 14) % 16];
                    let x = xor3(
                        rotate_right::<$x1, { BITS - $x1 }>(x),
                        rotate_right::<$x2, { BITS - $x2 }>(x),
                        $right::<$x3>(x),
                    );
                    let y = xor3(
                        rotate_right::<$y1, { BITS - $y1 }>(y),
                        rotate_right::<$y2, { BITS - $y2 }>(y),
                        $right::<$y3>(y),
                    );
                    schedule[at] = $add($add(schedule[at], x), $add(schedule[(at + 9) % 16], y));
                }
                let sum_of_e = xor3(
                    rotate_right::<$e1, { BITS - $e1 }>(e),
                    rotate_right::<$e2, { BITS - $e2 }>(e),
                    rotate_right::<$e3, { BITS - $e3 }>(e),
                );
                let sum_of_a = xor3(
                    rotate_right::<$a1, { BITS - $a1 }>(a),
                    rotate_right::<$a2, { BITS - $a2 }>(a),
                    rotate_right::<$a3, { BITS - $a3 }>(a),
                );
                let constant = splat($constant(ROUNDS[round]));
                let first = $add($add($add(h, sum_of_e), choose(e, f, g)), $add(constant, schedule[at]));
                let second = $add(sum_of_a, majority(a, b, c));
                h = g;
g = f;
f = e;
e = $add(d, first);
d = c;
c = b;
b = a;
a = $add(first, second);
            }
            for (word, add) in state.iter_mut().zip([a, b, c, d, e, f, g, h]) {
                *word = $add(*word, add);
            }
        }
    };
}

mod words_of_32 {
    use super::*;

    lanes! {
        u32 as i32, lanes: [0 1 2 3 4 5 6 7],
        add: _mm256_add_epi32, right: _mm256_srli_epi32, left: _mm256_slli_epi32,
        splat: _mm256_set1_epi32, load: _mm256_setr_epi32, store: _mm256_extract_epi32,
        rounds: 64, constant: |of_sha_512: u64| (of_sha_512 >> 32) as u32,
        sums: [2 13 22, 6 11 25],
        schedule: [7 18 3, 17 19 10],
    }

    #[target_feature(enable = "avx2")]
    #[inline]
    pub fn sha1(state: &mut [__m256i; 5], block: &[__m256i; 16]) {
        let mut schedule = *block;
        let [mut a, mut b, mut c, mut d, mut e] = *state;
        for round in 0..80 {
            let at = round % 16;
            if round >= 16 {
                let three = xor3(
                    schedule[(at + 13) % 16],
                    schedule[(at + 8) % 16],
                    schedule[(at + 2) % 16],
                );
                schedule[at] = rotate_right::<31, 1>(_mm256_xor_si256(three, schedule[at]));
            }
            let (mixed, constant) = match round / 20 {
                0 => (choose(b, c, d), 0x5a827999),
                1 => (xor3(b, c, d), 0x6ed9eba1),
                2 => (majority(b, c, d), 0x8f1bbcdc),
                _ => (xor3(b, c, d), 0xca62c1d6),
            };
            let next = _mm256_add_epi32(
                _mm256_add_epi32(rotate_right::<27, 5>(a), mixed),
                _mm256_add_epi32(_mm256_add_epi32(e, splat(constant)), schedule[at]),
            );
            e = d;
            d = c;
            c = rotate_right::<2, 30>(b);
            b = a;
            a = next;
        }
        for (word, add) in state.iter_mut().zip([a, b, c, d, e]) {
            *word = _mm256_add_epi32(*word, add);
        }
    }
}

mod words_of_64 {
    use super::*;

    lanes! {
        u64 as i64, lanes: [0 1 2 3],
        add: _mm256_add_epi64, right: _mm256_srli_epi64, left: _mm256_slli_epi64,
        splat: _mm256_set1_epi64x, load: _mm256_setr_epi64x, store: _mm256_extract_epi64,
        rounds: 80, constant: |constant: u64| constant,
        sums: [28 34 39, 14 18 41],
        schedule: [1 8 7, 19 61 6],
    }
}

#[target_feature(enable = "avx2")]
#[inline]
fn xor3(x: __m256i, y: __m256i, z: __m256i) -> __m256i {
    _mm256_xor_si256(_mm256_xor_si256(x, y), z)
}

/// `Ch` of section 4.1, with one operation less.
#[target_feature(enable = "avx2")]
#[inline]
fn choose(x: __m256i, y: __m256i, z: __m256i) -> __m256i {
    _mm256_xor_si256(z, _mm256_and_si256(x, _mm256_xor_si256(y, z)))
}

/// `Maj` of section 4.1, with one operation less.
#[target_feature(enable = "avx2")]
#[inline]
fn majority(x: __m256i, y: __m256i, z: __m256i) -> __m256i {
    _mm256_or_si256(
        _mm256_and_si256(x, y),
        _mm256_and_si256(z, _mm256_or_si256(x, y)),
    )
}
